using FedActors.Analyses.SavedModels.Inference;
using FedActors.Learning.Models;

namespace FedActors.Node.Models;

/// <summary>Whether a run's final model gives way to the one that the node has personalised during the run.</summary>
/// <param name="File">The personalised model; null if the site should use the final one.</param>
/// <param name="Problem">What the site still has to do, in sentences; null if nothing.</param>
internal sealed record PersonalChoice(string? File, string? Problem)
{
    private const string Remedy =
        "Adapt the global model to this site's examples with `fedactors model adapt`, or with AdaptTo in C#.";

    /// <param name="download">The run's final model.</param>
    public static PersonalChoice Make(SiteContext site, ModelRecord record, string download)
    {
        ModelCard final = SavedModel.Open(download).Card;
        string path = PersonalFiles.Locate((site.Options.WithDataSet(record.Data?.Set) ?? site.Options).State, record.Run);
        SavedModel? own = System.IO.File.Exists(path) ? SavedModel.Open(path) : null;
        if (own is null || (record.IsCombinable && !PersonalModel.ReplacesGlobal(own.Notes)))
        {
            const string Missing = "The model needs this site's own statistics of batch normalisation, which the node could not "
                + "measure at the run's end.";
            return new(File: null, final.NeedsSiteStatistics ? $"{Missing} {Remedy}" : null);
        }

        if (own.Card.Round == final.Round)
        {
            return new(path, Problem: null);
        }

        string stale = $"The node has missed the run's end, so its personalised model is from round {own.Card.Round}, and the "
            + $"global one from round {final.Round}.";
        if (final.NeedsSiteStatistics)
        {
            return new(path, $"{stale} {Remedy}");
        }

        return PersonalModel.HasOnlyOwnStatistics(own.Notes) ? new(File: null, Problem: null) : new(path, stale);
    }

    /// <summary>A personalised model is not combined, and neither is one that lacks the site's statistics.</summary>
    public ModelRecord Apply(ModelRecord record) => record with
    {
        IsPersonalised = File is not null,
        IsCombinable = record.IsCombinable && this is { File: null, Problem: null },
        Problem = Problem,
    };
}
