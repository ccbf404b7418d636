using FedActors.Analyses.SiteModels;

namespace FedActors.Runs.Tabular;

/// <summary>The trials of trees, <c>auto</c> and private models.</summary>
internal sealed class StudyFaultTrials(MessageSink messages, CancellationToken stop) : IFaultTrials
{
    private string[] _names = [];
    private ModelMeasure _by;

    public string WhyNotPooled =>
        "There is no pooled training, because this model is fitted to sums over all rows even without faults.";

    public int[] Contributing { get; private set; } = [];

    public (FederationOptions Options, ClusterOptions World) Read(ComparedPolicy job)
    {
        var local = new LocalJob(job.Path, job.Overrides);
        ConfigSection root = local.LoadForSimulator();
        if (!StudyRun.TrainsModel(root))
        {
            throw new UsageException("a comparison of faults scores a model on test rows, but an analysis has neither. To see "
                + "how the analysis meets faults, use fedactors simulate --drill.");
        }

        using var file = new StudyFile(root, job.Overrides, SettingPlace.Simulate, messages);
        _names = SimulatedStudy.ListCueSites(local, file);
        Contributing = [.. Enumerable.Range(0, _names.Length).Where(site => file.Contributing.Contains(_names[site]))];
        return (file.Options, SimulatedStudy.ReadWorld(local, file));
    }

    public string NameSite(int site) => _names[site];

    public PolicyRun Simulate(ComparedPolicy job, Action<TrialProgress> advanced)
    {
        var local = new LocalJob(job.Path, job.Overrides);
        ExportedScores? scores = null;
        var study = new SimulatedStudy(local, local.LoadForSimulator(), MessageSink.None)
        {
            ComparesSites = false,
            Inspect = (model, sites) => scores = Score([.. sites.Select(site => SiteTest.Perform(model, site, stop))]),
        };
        LocalStudyResult result = study.Wait(cancellation: stop);
        stop.ThrowIfCancellationRequested();
        if (scores is null && result is { Outcome: RunOutcome.Finished, Study: not null })
        {
            throw new UsageException($"{job.Path ?? job.Name} keeps no test rows of tables, which a comparison needs. A model "
                + "with data.time-column is refitted to them, so state data.time-column = null. Otherwise, raise "
                + "data.test-share.");
        }

        double seconds = study.Simulated.Elapsed.TotalSeconds;
        string? failure = result.Outcome == RunOutcome.Finished ? null : result.Failure ?? result.End.Detail;
        return new PolicyRun(
            result.Options.Seed, scores is null ? [] : [(seconds, scores.Score)], seconds, WorstSite: null, Wasted: 0, failure)
        {
            By = _by, Rounds = result.End.CommittedRounds, Exported = scores, Events = study.ListEvents(),
        };
    }

    public PolicyRun? SimulatePooled(int timedRounds, Action<TrialProgress> advanced) => null;

    public void Dispose()
    {
    }

    /// <summary>The run's own scores lack the absent sites, and so would hide what their absence has cost.</summary>
    private ExportedScores? Score(SiteTest[] sites)
    {
        SiteTest[] tested = Array.FindAll(sites, site => site.Rows.Length > 0);
        if (tested is [])
        {
            return null;
        }

        TestedRow[] rows = [.. tested.SelectMany(site => site.Rows)];
        IEnumerable<NamedScore> bySite = tested.Select(site => new NamedScore(site.Site, site.Rows.Average(row => row.Score)));
        _by = rows[0].Class is null ? ModelMeasure.Loss : ModelMeasure.Accuracy;
        if (_by == ModelMeasure.Loss)
        {
            return new ExportedScores(rows.Average(row => row.Score), WorstClass: null, bySite.MaxBy(site => site.Score));
        }

        IEnumerable<NamedScore> byClass =
            rows.GroupBy(row => row.Class!, (name, same) => new NamedScore(name, same.Average(row => row.Score)));
        return new ExportedScores(
            rows.Average(row => row.Score), byClass.MinBy(each => each.Score), bySite.MinBy(site => site.Score));
    }
}
