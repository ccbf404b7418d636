using FedActors.Analyses.Fitters.PrivateModels;
using FedActors.Analyses.SavedModels.TreeFiles;

namespace FedActors.Analyses.SavedModels.AutoModels;

internal static class StudyModels
{
    /// <summary>Returns the model that a run has trained, or null if it has computed analyses.</summary>
    public static IStudyModelFile? Find(StudyResult result) =>
        (IStudyModelFile?)TreeModelFile.Of(result)
        ?? (IStudyModelFile?)AutoModelFile.Of(result)
        ?? PrivateModelFile.Of(result);
}
