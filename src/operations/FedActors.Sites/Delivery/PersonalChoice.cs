using FedActors.Analyses.SavedModels.Inference;
using FedActors.Learning.Models;

namespace FedActors.Sites.Delivery;

/// <summary>Whether a run's final model gives way to the one that the node has personalised during the run.</summary>
/// <param name="File">The personalised model; null if the site should use the final one.</param>
/// <param name="Problem">What the site still has to do, in sentences; null if nothing.</param>
internal sealed record PersonalChoice(string? File, string? Problem)
{
    /// <param name="download">The run's final model.</param>
    public static PersonalChoice Make(SiteContext site, ModelRecord record, string download)
    {
        ModelCard final = SavedModel.Open(download).Card;
        if (FindOwn(site, record, final) is not { } own)
        {
            const string Missing = "The model needs this site's own statistics of batch normalisation, which the node could not "
                + "measure at the run's end.";
            return new(File: null, final.NeedsSiteStatistics ? $"{Missing} {DescribeRemedy(final)}" : null);
        }

        if (own.Card.Round == final.Round)
        {
            return new(own.Path, Problem: null);
        }

        string stale = $"The node has missed the run's end, so its personalised model is from round {own.Card.Round}, and the "
            + $"global one from round {final.Round}.";
        return new(own.Path, final.NeedsSiteStatistics ? $"{stale} {DescribeRemedy(final)}" : stale);
    }

    /// <summary>A personalised model is not combined, and neither is one that lacks the site's statistics.</summary>
    public ModelRecord Apply(ModelRecord record) => record with
    {
        IsPersonalised = File is not null,
        IsCombinable = record.IsCombinable && this is { File: null, Problem: null },
        Problem = Problem,
    };

    /// <summary>Without a schema, only the model's own code can read examples.</summary>
    private static string DescribeRemedy(ModelCard final) => final.Schema is null
        ? "Adapt the global model to this site's examples with AdaptTo in C#, or with torch.optim.swa_utils.update_bn in PyTorch."
        : "Adapt the global model to this site's examples with `fedactors model adapt`, or with AdaptTo in C#.";

    /// <summary>Returns the node's personalised model if it is better than the final one.</summary>
    private static SavedModel? FindOwn(SiteContext site, ModelRecord record, ModelCard final)
    {
        string path = PersonalFiles.Locate((site.Options.WithDataSet(record.Data?.Set) ?? site.Options).State, record.Run);
        if (!Path.Exists(path))
        {
            return null;
        }

        // The file can be that of an earlier run with the same name.
        SavedModel own = SavedModel.Open(path);
        bool isBetter = PersonalModel.Identify(own.Notes) switch
        {
            null => false,
            (Personalisation.Whole, var strategy) => strategy == record.Strategy && !record.IsCombinable,
            (Personalisation.Layers, var strategy) => strategy == record.Strategy,
            _ => final.NeedsSiteStatistics || own.Card.Round == final.Round,
        };
        return isBetter ? own : null;
    }
}
