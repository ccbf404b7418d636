// These namespaces are imported implicitly in this project and in projects that reference it.
global using FedActors.Analyses.Catalogue;
global using FedActors.Analyses.Methods;
global using FedActors.Analyses.Primitive;
global using FedActors.Analyses.Results;
global using FedActors.Analyses.Scores;
global using FedActors.Analyses.Studies;
global using FedActors.Analyses.StudyResults;
global using FedActors.Analyses.Validation;
