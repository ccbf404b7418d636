using FedActors.Analyses.Privacy;
using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.SiteModels;
using FedActors.Learning.Models;

namespace FedActors.Sites.Delivery;

/// <summary>
/// Builds the site's model in a folder that has the global one. It reads the table again, because the node may have restarted
/// since the run. The record of rows says which test rows are still certain not to have trained the global model.
/// </summary>
internal sealed class SiteModelWork(SiteContext site, ModelFolder folder)
{
    private readonly ModelRecord _record = folder.Record;
    private readonly DataRequest _request = folder.Record.RestoreRequest()!;
    private readonly NodeOptions _options = site.OpenDataSet(folder.Record.Data!.Set)
        ?? throw new MalformedInputException("node.data-sets", "the node no longer offers the run's data set.");

    private FederationOptions Federation => _options.Federation;

    public ModelFolder Run(CancellationToken cancellation)
    {
        ModelCard card = SavedModel.Open(folder.GlobalFile).Card;
        using SiteRows read = OpenRows(card);
        RecognisedRows known = site.Ledgers.Record(_options).Recognise(read.Source, needsKey: false);
        OwnRows rows = FindSides(read.WithIds(known.Ids), card);
        bool isShared = read.Data.Split == SplitKind.Shared && !rows.HoldsOutLatest && _record.Study?.Privacy is null;
        rows = rows with { MayTest = known.Recall(_record.Run, isShared ? TestRowsOf.SharedSplit : TestRowsOf.SameRun).IsUnseen };
        byte[] global = TreeCovers.Fill(DurableFile.ReadAllBytes(folder.GlobalFile), rows, cancellation);
        var builder = new SiteModelBuilder
        {
            Study = _record.Study, WeighsClasses = _record.WeighsClasses, Earlier = ListEarlier(known),
            HeapBytes = site.HeapBytes,
        };
        SiteModel built = builder.Build(global, rows, cancellation);
        cancellation.ThrowIfCancellationRequested();
        known.HoldOut(_record.Run, built.TestLines);
        return folder.Complete(built with { Result = built.Result with { Name = NameResult() } });
    }

    private SiteRows OpenRows(ModelCard card)
    {
        if (_record.Study is not { } plan)
        {
            return RunData.OpenTable(Federation.Data, _request, card.Schema?.Label);
        }

        return plan.Privacy is null
            ? StudyReview.OpenRows(
                plan, StudyNeeds.Of(plan, Federation.Methods), Federation.Data, _request, site.Tables, _record.Stride ?? 1)
            : SiteRows.OpenForStudy(PrivateTable.Source(Federation.Data), DataRequest.None, []);
    }

    private OwnRows FindSides(SiteRows source, ModelCard card)
    {
        string name = _options.SiteName!;
        if (_record.Study is not { } plan)
        {
            source.SettledSides = source is { Data.Split: SplitKind.Shared, TimeColumn: null } ? RecallSides(source) : null;
            return OwnRows.FromRounds(name, source, Federation.Seed);
        }

        if (plan.Privacy is not null)
        {
            var study = new PrivateStudy(plan, _request, Federation.Methods);
            return OwnRows.FromPrivateStudy(name, source, PrivateTable.Read(source.Table, study), study);
        }

        var table =
            StudyTable.Read(source, plan, StudyNeeds.Of(plan, Federation.Methods), permissions: _options.Rules.Permissions);
        if (table.Sides is not null)
        {
            bool isShared = card.Split is not null && card.Split != SplitRecord.Unknown;
            table = table.WithSides(isShared ? RecallSides(source) : [.. table.Sides.Select(_ => Side.Training)]);
        }

        return OwnRows.FromStudy(name, source, table);
    }

    private Side[] RecallSides(SiteRows source) => Federation.Data.Csv.Table.Group is null
        ? site.Ledgers.HoldOuts(_options).Peek(source.Fingerprints, source.DrawSides(), source.Data.TestShare)
        : source.DrawSides();

    /// <summary>Lists the predecessor first. An analysis never stands for a trained model.</summary>
    private IEnumerable<EarlierSiteModel> ListEarlier(RecognisedRows known) =>
        from other in new ModelFolders(site.Options.State).List().Reverse()
        where other.Record is { Stage: ModelStage.Complete, IsCombinable: true } && other.Record.Joined < _record.Joined
        where other.Record.IsOfAnalysis == _record.IsOfAnalysis
        where other.Record.Analysis == _record.Analysis && File.Exists(other.ModelFile)
        where site.Options.WithDataSet(other.Record.Data?.Set)?.State == _options.State
        orderby other.Record.Run == _record.Predecessor descending
        select other.ReadAsEarlier(test => known.Recall(other.Record.Run, test));

    /// <summary>The results of a run have distinct names, and a forecast stores a comparison of its own.</summary>
    private string NameResult()
    {
        if (_record.Analysis is { } analysis)
        {
            return $"{analysis}-{TestComparison.Name}";
        }

        return new SiteResults(site.Options.State).Has(_record.Run, TestComparison.Name) ? "site-model" : TestComparison.Name;
    }
}
