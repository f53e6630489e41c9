# The image of a release. Its context has amd64/consulgen and arm64/consulgen. The base image has the libraries that
# they need, such as OpenSSL.
FROM mcr.microsoft.com/dotnet/runtime-deps:11.0
ARG TARGETARCH
COPY ${TARGETARCH}/consulgen /usr/bin/consulgen
WORKDIR /work
ENTRYPOINT ["consulgen"]
