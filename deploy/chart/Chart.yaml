apiVersion: v2
name: fedactors
description: A seed node or a site's node in a FedActors federation
type: application
version: 0.10.0
appVersion: "0.10.0"
