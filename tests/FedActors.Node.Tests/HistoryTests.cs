using FedActors.Daemon.Nodes;
using Contracts;

namespace FedActors.Node.Tests;

public sealed class HistoryTests : IDisposable
{
    private const int CellMin = 5;

    private readonly TemporaryDirectory _state = new();

    public void Dispose() => _state.Dispose();

    [Fact]
    public void Compaction_never_changes_a_decision()
    {
        for (int seed = 0; seed < 3; seed++)
        {
            Assert.Equal(Decisions(seed, int.MaxValue), Decisions(seed, repeatsMax: 2));
        }
    }

    [Fact]
    public void Keeping_one_record_less_would_change_a_decision() =>
        Assert.NotEqual(Decisions(0, 2), Decisions(0, repeatsMax: 1));

    [Fact]
    public void A_thousand_stored_studies_of_the_same_rows_cost_as_much_as_two()
    {
        File.WriteAllLines(_state["answered-studies.jsonl"], Enumerable.Range(0, 1000).Select(run =>
            $$"""{"run":"r{{run}}","selected":"s","columns":["c"],"isMasked":true,"isBySite":false,"rows":"x","sites":["a"]}"""));
        var history = new StudyHistory(_state.Path, RowHistory.In(_state.Path, CellMin), CellMin);

        Assert.Equal(("x", 2), (history.LastOf("r0")?.Rows, history.Count));
    }

    [Fact]
    public void A_decision_is_seen_although_its_line_arrives_in_parts()
    {
        var digest = Sha256Digest.Of("request"u8);
        string Line(string verdict) =>
            $$"""{"time":"2026-01-01T00:00:00Z","request":"{{digest}}","run":"heart","verdict":"{{verdict}}","by":"jo"}""" + "\n";
        string file = Path.Combine(Directory.CreateDirectory(_state["approvals"]).FullName, "decisions.jsonl");
        var approvals = new Approvals(_state.Path);

        File.AppendAllText(file, Line("approved") + Line("withdrawn")[..20]);
        Assert.Equal(Verdict.Approved, approvals.DecisionOn(digest)?.Verdict);
        File.AppendAllText(file, Line("withdrawn")[20..]);
        Assert.Equal(Verdict.Withdrawn, approvals.DecisionOn(digest)?.Verdict);
        File.Delete(file);
        Assert.Null(approvals.DecisionOn(digest));
    }

    [Fact]
    public void Strategy_state_is_bounded_but_that_of_a_reopened_run_stays()
    {
        var memory = FileCentreMemory.In(_state.Path, Assert.Fail);
        for (int run = 0; run < FileCentreMemory.RetiredMax + 5; run++)
        {
            memory.Enter($"{run}");
            memory.Save("control", new RoundNumber(1), [run], isProvisional: false);
            memory.Retire($"{run}");
            memory.Enter("0");
        }

        Assert.Equal(FileCentreMemory.RetiredMax + 1, Directory.GetDirectories(_state["memory"]).Length);
        Assert.NotNull(memory.Find("control", new RoundNumber(2)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("data-sets/lungs")]
    public void Strategy_state_of_an_earlier_releases_concurrent_run_is_found_at_any_address(string dataSet)
    {
        var old = new FileCentreMemory(_state[$"runs/heart/memory/{dataSet}"], Assert.Fail);
        old.Enter("heart");
        old.Save("control", new RoundNumber(1), [7], isProvisional: false);

        FileCentreMemory.Adopt(_state["runs/heart"], _state.Path);

        var memory = FileCentreMemory.In(_state[dataSet], Assert.Fail);
        memory.Enter("heart");
        Assert.Equal([7f], memory.Find("control", new RoundNumber(2))!);
    }

    /// <summary>Answers similar studies, with restarts of the node, and returns every decision of the history.</summary>
    private List<string> Decisions(int seed, int repeatsMax)
    {
        (Random random, string state, List<string> decisions) = (new(seed), _state[$"{seed}-{repeatsMax}"], []);
        ulong[] all = [.. Enumerable.Range(1, 40).Select(row => (ulong)row)];
        bool Rarely() => random.Next(5) == 0;
        StudyHistory? history = null;
        for (int step = 0; step < 100; step++)
        {
            history = history is null || Rarely() ? new(state, RowHistory.In(state, CellMin), CellMin, repeatsMax) : history;
            string[] columns = Rarely() ? ["age", "ward"] : ["age"];
            var study = new AnsweredStudy($"run-{random.Next(4)}", RowHistory.Digest(all), columns, !Rarely(), Rarely());
            using RowHistory.RowClaim? claim = history.Claim(study, Rarely() ? all[random.Next(8)..] : all, filter: null);
            if (claim is not null)
            {
                study = study with
                {
                    Rows = RowHistory.Digest(claim.Rows), Sites = Rarely() ? ["a", "b", "c", "d"] : ["a", "b", "c"],
                };
                RecalledCohorts? recalled =
                    new CohortLedger(state, history, RowHistory.In(state, CellMin)).Recall(study, claim.Rows);
                decisions.Add(
                    $"{history.EarlierSites(study)?.Count} {string.Concat(recalled?.History.ListExposed(study.Sites, []) ?? [])} "
                    + history.LastOf(study.Run)?.Rows);
                history.Begin(study);
                claim.Record();
                decisions.Add($"{study.Rows} {history.TrySum(study with { Total = 100 + claim.Rows.Length }, claim.Rows, null)}");
            }
        }

        return decisions;
    }
}
