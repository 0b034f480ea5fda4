# Adds your state machine to the Synod image. Put its jar and the libraries that Synod lacks into
# ./app, and run: docker build --build-arg SYNOD_IMAGE=synod:VERSION -t ledger:1 .
ARG SYNOD_IMAGE
FROM ${SYNOD_IMAGE}
COPY app/ /opt/app/
