# SPDX-License-Identifier: MIT
# Builds this checkout: nix-build packaging/nix
{ pkgs ? import <nixpkgs> { } }:

pkgs.stdenv.mkDerivation {
  pname = "rmq-tools";
  version = "0.5.0";
  src = pkgs.lib.cleanSource ../..;

  nativeBuildInputs = with pkgs; [ cmake ninja pkg-config ];
  buildInputs = with pkgs; [ curl jansson libbsd openssl rabbitmq-c zlib ];

  # Folders below the prefix: programs look for their TLS module from where they are.
  cmakeFlags = [
    "-DCMAKE_INSTALL_BINDIR=bin"
    "-DCMAKE_INSTALL_LIBDIR=lib"
    "-DCMAKE_INSTALL_LIBEXECDIR=libexec"
    "-DSTATIC_CODEC=OFF"
    "-DLIBCURL_FILE=${pkgs.curl.out}/lib/libcurl${pkgs.stdenv.hostPlatform.extensions.sharedLibrary}"
    "-DBUILD_TESTING=OFF"
    "-DPROGRAM_PREFIX=amqp-"
    "-DPLAIN_NAMES=ON"
  ];

  meta = {
    description = "RabbitMQ from the shell, with confirms and acknowledgements";
    license = pkgs.lib.licenses.mit;
    mainProgram = "rmq";
  };
}
