// These need no using here and in projects that refer to this one.
global using FedActors.Analyses.Catalogue;
global using FedActors.Analyses.Methods;
global using FedActors.Analyses.Primitive;
global using FedActors.Analyses.Results;
global using FedActors.Analyses.Scores;
global using FedActors.Analyses.Studies;
global using FedActors.Analyses.StudyResults;
global using FedActors.Analyses.Validation;
