namespace FedActors.Configuration.Tabular;

/// <summary>What a study's file asks for. Each form has its own rules, and its own way to a <see cref="StudyPlan"/>.</summary>
internal enum StudyForm
{
    Analyses,
    Trees,
    Contest,
    PrivateModel,
    Scoring,
}
