namespace FedActors.Seed.Tabular.Steps;

/// <summary>
/// Admits sites to a study whose sites may change. An admission is stored before the site can open a session, so every later
/// leader knows each site that the journal lists.
/// </summary>
/// <param name="study">The study with which the run began.</param>
internal sealed class StudyNewcomers(StepContext run, RunTables tables, StudyOptions options, Study study) : INewcomers
{
    private readonly Lock _gate = new();
    private volatile Newcomer[] _answered = Newcomer.Load(run.Store, run.Name);

    private IEnumerable<Newcomer> Admitted => _answered.Where(each => each.Refusal is null);

    private string[] Sites => [.. study.Sites, .. Admitted.Select(each => each.Site)];

    public string? FindName(ClientId client) => Admitted.FirstOrDefault(each => each.Client == client.Value)?.Site;

    /// <inheritdoc cref="Study.Widen"/>
    public Study Widen(Study present, string site) => Admitted.First(each => each.Site == site).Addition!.Widen(present);

    public void Hear(PeerIdentity node, SiteTable table)
    {
        using Lock.Scope turn = _gate.EnterScope();
        if (Sites.Contains(node.Name) || IsLeftOut(node.Name) || run.Record.End is not null)
        {
            return;
        }

        Newcomer answer = Review(node.Name, node.Client!.Value.Value, table);
        if (_answered.Contains(answer))
        {
            return;
        }

        _answered = answer.Save(run.Store, run.Name);
        foreach (Finding finding in answer.Addition?.Findings ?? [answer.Refusal!])
        {
            run.Log.Event(LogLevel.Warning, "columns", finding.Describe(), ("run", run.Name), ("node", node.Name));
        }

        tables.Briefs.Board.Repeat();
    }

    public RunBrief Brief(string site, RunBrief brief)
    {
        if (brief.Stage != RunStage.Compute || IsLeftOut(site))
        {
            return brief;
        }

        if (!study.Sites.Contains(site) && brief.Description is { } description)
        {
            brief = brief with { Description = description.ReadBy(KindAgreement.AddForNewcomer(brief.Columns, study)) };
        }

        Newcomer? answer = Array.Find(_answered, each => each.Site == site);
        if (study.Sites.Contains(site) || answer is { Refusal: null })
        {
            return brief with { Sites = Sites };
        }

        // A waiting node describes its table again when it is restarted, perhaps with a corrected file or policy.
        return new RunBrief(brief.Run, answer is null ? RunStage.Describe : RunStage.Wait)
        {
            Version = brief.Version, Description = brief.Description, IsMasked = brief.IsMasked, Levels = ListLevels(site),
            Detail = answer is null ? null : $"at its last attempt, {answer.Refusal!.Describe()}",
        };
    }

    private bool IsLeftOut(string site) => tables.Cohort?.LeftOut?.Contains(site) == true;

    /// <summary>The site needs the levels to withhold its other words. A site that does not take part gets none.</summary>
    private Dictionary<string, string[]>? ListLevels(string site)
    {
        if (study is not { IsMasked: true, Privacy: null })
        {
            return null;
        }

        return run.Sites.Decisions.Excludes(site) ? [] : StudyWords.ListLevels(study);
    }

    private Newcomer Review(string site, int client, SiteTable table)
    {
        try
        {
            ChangeDecisions decisions = new StoredStatements(run.Store, run.Sites.Directory).ReadDecisions(options);
            StudyAddition addition = new StudyAgreement(options, study.IsMasked) { Decisions = decisions }.ReviewNewcomer(
                study, StoredChecks.Load(run.Store, run.Name), Admitted.Select(each => each.Site), site, table);
            return new Newcomer(site, client, addition);
        }
        catch (AgreementException error)
        {
            return new Newcomer(site, client, Addition: null, new(site, SafeText.Line(error.Message)));
        }
    }
}
