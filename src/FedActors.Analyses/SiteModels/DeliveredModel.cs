using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.SavedModels.TreeFiles;

namespace FedActors.Analyses.SiteModels;

/// <summary>Writes the file of a study's model for a site that trained it, without what predictions do not need.</summary>
internal static class DeliveredModel
{
    /// <summary>Returns null if the study has no such model.</summary>
    /// <param name="analysis">One of <see cref="StudyPlan.ListModels"/>.</param>
    /// <param name="seesResults">Whether the site may fetch the run's results, which hold all that the file does.</param>
    public static byte[]? Write(string run, StudyPlan plan, StudyResult result, string? analysis, string site, bool seesResults)
    {
        if (StudyModels.Find(result) is { } trained)
        {
            // The guarantee of a private model covers its whole file.
            return (seesResults || plan.Privacy is not null ? trained : RemoveStatistics(trained)).ToBytes();
        }

        FittedModel? fitted = FittedModelFile.Models(plan, result, run)
            .FirstOrDefault(model => analysis is null || model.Note.Analysis.Name == analysis);
        if (fitted is null)
        {
            return null;
        }

        return FittedModelFile.Write(
            seesResults ? fitted : SiteEffects.KeepOnly(RemoveStatistics(fitted), site, result.Study.Sites));
    }

    private static IStudyModelFile RemoveStatistics(IStudyModelFile file) => file switch
    {
        TreeModelFile trees => trees with { Model = trees.Model with { Trees = TreeCovers.Remove(trees.Model.Trees) } },
        AutoModelFile auto => auto with { Model = auto.Model with { Trees = TreeCovers.Remove(auto.Model.Trees) } },
        _ => throw new NotSupportedException($"It is not decided what sites may see of a {file.GetType().Name}."),
    };

    /// <summary>Keeps the coefficients, which every query has shown the sites, and <see cref="FittedModel.Scale"/>.</summary>
    private static FittedModel RemoveStatistics(FittedModel model)
    {
        AnalysisResult whole = model.Result;
        var bare = new AnalysisResult(whole.Title)
        {
            Name = whole.Name, Kind = whole.Kind, Formula = whole.Formula, References = whole.References, Model = whole.Model,
            Terms = [.. whole.Terms!.Select(term =>
                new TermEstimate(term.Name, term.Estimate, StandardError: null) { Label = term.Label, Note = term.Note })],
            Statistics = whole.Statistics?.Where(figure => figure.Key is "rows" or "nullDeviance").ToDictionary(),
        };
        return new FittedModel(model.Note with { Result = bare }, model.Card.RunId, model.Schema.MissingWords);
    }
}
