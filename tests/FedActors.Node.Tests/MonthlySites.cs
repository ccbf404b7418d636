using FedActors.Computations.Agreement;

namespace FedActors.Node.Tests;

/// <summary>Sites with growing tables and real ledgers. A string of letters is a set of sites.</summary>
internal sealed class MonthlySites(string directory)
{
    private const int CellMin = 5, FirstRows = 40;

    private readonly Dictionary<string, (RowHistory Rows, StudyHistory Studies, CohortLedger Cohorts)> _ledgers = [];
    private readonly Dictionary<string, int> _added = [];
    private readonly Dictionary<string, SiteStatement> _statements = [];
    private readonly Dictionary<string, string> _removed = [];

    /// <summary>Whether the runs are those of a model, whose sites all form its core.</summary>
    public bool HasCore { get; init; }

    public bool AllowRepeats { get; init; }

    /// <summary>The sites of each sum that has been disclosed.</summary>
    public List<string> Sums { get; } = [];

    public void Grow(string sites, int rows) =>
        Array.ForEach(ChangingSites.Split(sites), site => _added[site] = _added.GetValueOrDefault(site) + rows);

    public void Decide(string site, bool consents) => _statements[site] = FindStatement(site) with { Consents = consents };

    public void Revoke(string site) => _removed[site] = $"key of {site}";

    public void Approve(string stewards, string removed) => Array.ForEach(ChangingSites.Split(stewards), site =>
        _statements[site] = FindStatement(site) with { Removals = [.. FindStatement(site).Removals ?? [], $"key of {removed}"] });

    public int CountSetsRead(string site) => Open(site).Cohorts.SetsRead;

    /// <summary>Plans a run with the sites that are online. If it begins, each site checks and records it.</summary>
    public CohortPlan Run(string online, Func<int, bool>? selects = null)
    {
        var decisions = new ChangeDecisions(_statements, _removed, "default");
        Dictionary<string, SiteConsent?> terms = ChangingSites.Split(online).ToDictionary(site => site, SiteConsent? (site) =>
        {
            (AnsweredStudy entry, ulong[] rows) = Select(site, selects);
            CohortHistory? history = Open(site).Cohorts.Recall(entry, rows)?.History;
            return new(IsGiven: false) { History = history, AllowsRepeats = AllowRepeats };
        });
        CohortPlan plan = new CohortPlanner(terms, decisions, isMasked: true)
        {
            Awaitable = [.. _ledgers.Keys.Except(_removed.Keys)], SitesMin = 3,
        }.Plan();
        if (plan is CohortPlan.Begin begin)
        {
            string[] cohort = [.. terms.Keys.Except(begin.LeftOut)];
            foreach (string site in cohort)
            {
                CohortHistory? history = terms[site]!.History;
                Assert.Empty(decisions.ListObjections(site, history, cohort, [], AllowRepeats));
                Open(site).Cohorts.Accept($"run-{Sums.Count}", history?.ListSeparated(cohort, []) ?? []);
            }

            Sum(cohort, selects);
        }

        return plan;
    }

    public void RunOnEarlierRelease(string sites) => Sum(ChangingSites.Split(sites), selects: null);

    private SiteStatement FindStatement(string site) => _statements.GetValueOrDefault(site) ?? new(DateTimeOffset.UnixEpoch);

    private void Sum(string[] cohort, Func<int, bool>? selects)
    {
        foreach (string site in cohort)
        {
            (AnsweredStudy entry, ulong[] rows) = Select(site, selects);
            Open(site).Rows.Add(rows, filter: null);
            Open(site).Studies.Begin(
                entry with { Sites = cohort, Total = 1000, Core = HasCore ? cohort : null, Outside = HasCore ? [] : null });
        }

        Sums.Add(string.Concat(cohort));
    }

    private (AnsweredStudy Entry, ulong[] Rows) Select(string site, Func<int, bool>? selects)
    {
        ulong[] rows = [.. Enumerable.Range(0, FirstRows + _added.GetValueOrDefault(site)).Where(selects ?? (_ => true))
            .Select(row => (ulong)row)];
        string digest = RowHistory.Digest(rows);
        return (new($"run-{Sums.Count}", digest, ["age"], IsMasked: true, IsBySite: false) { Rows = digest }, rows);
    }

    private (RowHistory Rows, StudyHistory Studies, CohortLedger Cohorts) Open(string site)
    {
        if (!_ledgers.TryGetValue(site, out var ledgers))
        {
            string state = Path.Combine(directory, site);
            var rows = RowHistory.In(state, CellMin);
            var studies = new StudyHistory(state, rows, CellMin);
            _ledgers[site] = ledgers = (rows, studies, new CohortLedger(state, studies, rows));
        }

        return ledgers;
    }
}
