# SPDX-License-Identifier: MIT
# The tarball of scripts/dist is named by a variable, for brew lets only those through that begin like this one:
#
#   export HOMEBREW_RMQ_TOOLS=$PWD/rmq-tools-0.5.0.tar.gz    # which scripts/dist has made on Linux
#   brew install --formula ./packaging/homebrew/rmq-tools.rb
class RmqTools < Formula
  desc "RabbitMQ from the shell, with confirms and acknowledgements"
  homepage "https://www.rabbitmq.com/tutorials"
  url "file://#{ENV.fetch("HOMEBREW_RMQ_TOOLS")}"
  version "0.5.0"
  license "MIT"

  depends_on "cmake" => :build
  depends_on "ninja" => :build
  depends_on "pkgconf" => :build
  depends_on "jansson"
  depends_on "openssl@3"
  depends_on "rabbitmq-c"

  uses_from_macos "curl"
  uses_from_macos "zlib"

  on_linux do
    depends_on "libbsd"
  end

  def install
    system "cmake", "-S", ".", "-B", "out", "-G", "Ninja", "-DSTATIC_CODEC=OFF", "-DBUILD_TESTING=OFF",
                    "-DUNITS=OFF", "-DPROGRAM_PREFIX=amqp-", "-DPLAIN_NAMES=ON", *std_cmake_args
    system "cmake", "--build", "out"
    system "cmake", "--install", "out"
  end

  test do
    assert_match version.to_s, shell_output("#{bin}/amqp-send --version")
  end
end
