-- SPDX-License-Identifier: MIT
-- The pandoc filter of scripts/docs: adapts a page of docs/ to the conventions of manual pages.

-- Formatters turn these into typographic characters, which a shell does not accept when they are pasted.
local escapes = {
  ["\\"] = "\\e", ["-"] = "\\-", ["'"] = "\\(aq", ["`"] = "\\(ga", ["~"] = "\\(ti", ["^"] = "\\(ha", ['"'] = "\\(dq",
}

-- Not every formatter reads UTF-8, so trees appear as the programs draw them in the C locale.
local tree_parts = { ["├"] = "|", ["└"] = "`", ["─"] = "-", ["│"] = "|", ["→"] = "->" }

local function literal(text)
  return (text:gsub(utf8.charpattern, tree_parts):gsub(".", escapes))
end

local function roff(text)
  return pandoc.RawBlock("man", text)
end

function Code(code)
  return pandoc.RawInline("man", "\\fB" .. literal(code.text) .. "\\fP")
end

function CodeBlock(block)
  local lines = literal(block.text):gsub("\n", "\n\\&")
  return pandoc.Para({ pandoc.RawInline("man", ".in +4n\n.nf\n\\&" .. lines .. "\n.fi\n.in") })
end

function Link(link)
  return link.content .. { pandoc.Space(), pandoc.RawInline("man", "<" .. literal(link.target) .. ">") }
end

local obvious_heads = { Meaning = true, Effect = true, Value = true }

-- A terminal is too narrow for columns of prose, so each row becomes a tagged paragraph.
function Table(element)
  local simple, items = pandoc.utils.to_simple_table(element), {}
  local inlines = pandoc.utils.blocks_to_inlines
  if #simple.headers == 2 and not obvious_heads[pandoc.utils.stringify(simple.headers[2])] then
    local left, right = pandoc.Emph(inlines(simple.headers[1])), pandoc.Emph(inlines(simple.headers[2]))
    table.insert(items, { { left }, { { pandoc.Plain({ right }) } } })
  end
  for _, row in ipairs(simple.rows) do
    local text = pandoc.List()
    for column = 2, #row do
      if column > 2 then
        text:insert(pandoc.RawInline("man", "\n.br\n"))
      end
      if #row > 2 then
        text:extend(inlines(simple.headers[column]) .. { pandoc.Str(":"), pandoc.Space() })
      end
      text:extend(inlines(row[column]))
    end
    table.insert(items, { inlines(row[1]), { { pandoc.Plain(text) } } })
  end
  return pandoc.DefinitionList(items)
end

-- The title gives way to NAME. Text before the first section becomes DESCRIPTION.
function Pandoc(document)
  local blocks = pandoc.List()
  for _, block in ipairs(document.blocks) do
    if block.t == "Header" and block.level > 1 then
      local title = pandoc.utils.stringify(block)
      blocks:insert(roff(block.level == 2 and ".SH " .. title:upper() or ".SS " .. title))
    elseif block.t ~= "Header" and block.format ~= "html" then
      if #blocks == 0 then
        blocks:insert(roff(".SH DESCRIPTION"))
      end
      -- mandoc warns of a paragraph macro directly after a heading.
      local follows_heading = (blocks[#blocks].text or ""):match("^%.S[HS] ")
      blocks:insert(block.t == "Para" and follows_heading and pandoc.Plain(block.content) or block)
    end
  end
  return pandoc.Pandoc(blocks)
end
