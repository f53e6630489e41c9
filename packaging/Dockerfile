# The image of a release. Its context has amd64/consulgen and arm64/consulgen. The base image has the libraries that
# they need, such as OpenSSL.
FROM mcr.microsoft.com/dotnet/runtime-deps:11.0
# In a repository, `check` and `build --check` run Git. A mounted repository belongs to another user.
RUN apt-get update && apt-get install -y --no-install-recommends git && rm -rf /var/lib/apt/lists/* \
    && git config --system --add safe.directory /work
ARG TARGETARCH
COPY ${TARGETARCH}/consulgen /usr/bin/consulgen
WORKDIR /work
ENTRYPOINT ["consulgen"]
