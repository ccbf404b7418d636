namespace FedActors.Seed.Tabular.Steps;

/// <summary>Tells the operator how to include a site that connects while a model with fixed sites is being trained.</summary>
internal sealed class LateForTrees(StepContext run, Study study) : INewcomers
{
    private readonly Lock _gate = new();

    // A site that was connected at the start has declined, or was left out on purpose.
    private readonly HashSet<string> _known = [.. study.Sites, .. run.Sites.Directory.Roster().Connected];

    public RunBrief Brief(string site, RunBrief brief)
    {
        if (brief.Stage == RunStage.Compute && _gate.Read(() => _known.Add(site)))
        {
            string consent = study.IsMasked ? $". That needs the consent of {site} ({ChangeDecisions.ConsentCommand})" : "";
            var finding = new Finding.SiteLeftOut(site, GrowthRules.AdviseRestart(run.Options, site) + consent);
            run.Log.Event(LogLevel.Warning, "columns", finding.Describe(), ("run", run.Name), ("node", site));
        }

        return brief;
    }
}
