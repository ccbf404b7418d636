using System.Text.Json;
using FedActors.Cli.Demo;

namespace FedActors.Cli.Tests;

public sealed class DemoBoardTests
{
    private readonly List<string> _said = [];
    private readonly DemoBoard _board;

    public DemoBoardTests() => _board = new DemoBoard(() => 1.5) { Said = line => _said.Add(line) };

    [Fact]
    public void A_node_is_called_by_its_name()
    {
        Hear("""{"event":"joined","text":"node-d joined; 4 nodes","site":"node-d"}""");
        Assert.Equal("  1.5 s  seed node: node-d joined; 4 nodes", Assert.Single(_said));
    }

    [Fact]
    public async Task After_the_story_nothing_is_said()
    {
        Hear("""{"event":"run-ended","detail":"all rounds are committed","model":"abc"}""");
        Assert.Equal("all rounds are committed", await _board.First.Ended);
        _board.Close();
        Hear("""{"event":"round","round":40,"rounds":40}""");
        _board.Say("late");
        Assert.Empty(_said);
        Assert.Equal(40, _board.First.Round);
    }

    [Fact]
    public void Each_run_has_its_own_rounds_and_its_own_end()
    {
        Hear("""{"event":"round","round":40,"accuracy":0.5}""");
        Hear("""{"event":"round","round":7,"accuracy":0.25,"run":"beside"}""");
        Hear("""{"event":"run-ended","rounds":8,"detail":"stopped","run":"beside"}""");
        Assert.Equal([(40, 0.5, false), (8, 0.25, true)], _board.Studies.Select(study => (study.Round, study.Accuracy!.Value, study.Ended.IsCompleted)));
    }

    [Fact]
    public void A_run_survives_only_if_it_keeps_its_rounds_and_commits_further_ones()
    {
        Hear("""{"event":"round","round":7,"model":"m7","run":"beside"}""");
        _board.KillSeed();

        // The killed seed node had committed two rounds more than it had logged.
        Hear("""{"event":"resumed","round":9,"run":"beside"}""");
        Assert.Contains("no round since", _board.Second.WhyNotSurvived("m7"), StringComparison.Ordinal);
        Hear("""{"event":"round","round":12,"model":"m12","run":"beside"}""");
        Assert.Equal((3, null), (_board.Second.RoundsAfterKill, _board.Second.WhyNotSurvived("m7")));
        Assert.Contains("round 7 was committed, but has been lost", _board.Second.WhyNotSurvived(null), StringComparison.Ordinal);
        Hear("""{"event":"run-ended","rounds":12,"reason":"Failed","detail":"nobody came","run":"beside"}""");
        Assert.Equal("it has failed: nobody came", _board.Second.WhyNotSurvived("m7"));
    }

    [Theory]
    [InlineData("Counted", 1)]
    [InlineData("CountedLate", 1)]
    [InlineData("RefusedLate", 0)]
    public void An_update_counts_even_if_a_later_round_takes_it(string answer, int counted)
    {
        _board.HearNode("node-d", JsonElement.Parse($$"""{"event":"task","answer":"{{answer}}"}"""));
        Assert.Equal(counted, Assert.Single(_board.Sites).Counted);
    }

    private void Hear(string line)
    {
        using JsonDocument parsed = JsonDocument.Parse(line);
        _board.HearSeed(parsed.RootElement);
    }
}
