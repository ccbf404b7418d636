using FedActors.Analyses.Fitters.PrivateModels;
using FedActors.Analyses.SavedModels.TreeFiles;

namespace FedActors.Analyses.SavedModels.AutoModels;

internal static class StudyModels
{
    /// <summary>Returns the model that a run has trained, or null if it has computed analyses.</summary>
    /// <param name="missingWords">The tables' markers for missing values; null for those that the sites have stated.</param>
    public static IStudyModelFile? Find(StudyResult result, IReadOnlyList<string>? missingWords = null) =>
        (IStudyModelFile?)TreeModelFile.Of(result, missingWords)
        ?? (IStudyModelFile?)AutoModelFile.Of(result, missingWords)
        ?? PrivateModelFile.Of(result, missingWords);
}
