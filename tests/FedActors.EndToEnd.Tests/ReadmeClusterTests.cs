using Contracts.Postgres;
using FedActors.Network.Wire;

namespace FedActors.EndToEnd.Tests;

/// <summary>Runs the README's commands line by line and checks that they give the documented results.</summary>
public sealed class ReadmeClusterTests
{
    [Fact]
    public void Whoever_types_the_readmes_commands_sees_a_cluster_survive_its_seeds()
    {
        using var shell = new ReadmeShell();

        string[][] blocks = ReadmeShell.Blocks("Start a real cluster");
        (string[] provision, string[] start) = (blocks[0], blocks[1]);
        string[] look = [.. ReadmeShell.Blocks("Look at it, and break it", ReadmeShell.Guide)[0].Where(command => !OpensPage(command))], shared = ReadmeShell.Blocks("Three seeds", ReadmeShell.Guide)[0];
        Assert.All(provision, command => shell.Run(command));
        HostProcess first = shell.Start(start[0]);
        shell.Start(start[1]);
        first.Until("joined");
        Assert.False(first.HasSaid("round"));
        shell.Start(start[2]);
        first.UntilRound(2);
        shell.Start(start[3]).Until("task", line => line.GetProperty("answer").GetString() == "Counted");
        HostProcess second = LookAndBreak(shell, first, look);
        second.Terminate();
        Assert.Equal((0, ""), second.End());
        Assert.True(shell.Run(ReadmeShell.Named("verify")).GetProperty("sound").GetBoolean());

        Assert.SkipWhen(PostgresServer.Missing is not null, $"One seed did what the README says; three were not tried. {PostgresServer.Missing}");
        shell.Use(PostgresServer.Shared);
        ShareAStore(shell, shared);
    }

    /// <summary>
    /// Whether the command opens the dashboard. It runs until stopped, so <see cref="PageTests"/> covers it instead.
    /// </summary>
    private static bool OpensPage(string command) => command.StartsWith("./fedactors page ", StringComparison.Ordinal);

    /// <summary>Inspects the run, kills its seed node, and finishes the run under a new seed node.</summary>
    private static HostProcess LookAndBreak(ReadmeShell shell, HostProcess first, string[] commands)
    {
        Assert.Equal("leading", shell.Run(commands[0]).GetProperty("standing").GetString());
        Assert.Equal("kill -9 PROCESS", commands[1]);
        Assert.Equal(first.Id, first.Await("serving").Int("process"));
        first.Kill();
        HostProcess second = shell.Start(commands[2]);
        GoesOnAfter(first, second.Await("resumed"), second.Await("round"));
        shell.Run(commands[3]);
        Assert.True(shell.Has(commands[3].Split(' ')[^1]));
        shell.Run(commands[4]);
        second.Until("paused");
        shell.Run(commands[5]);
        second.Until("run-ended");
        return second;
    }

    /// <summary>Starts three seed nodes on one database, kills the leader and checks that another resumes the run.</summary>
    private static void ShareAStore(ReadmeShell shell, string[] commands)
    {
        // The test server already has this user and database.
        Assert.Equal("createuser --pwprompt fedactors && createdb --owner fedactors fedactors", commands[0]);
        Assert.All(commands[1..4], command => shell.Run(command));
        HostProcess[] seeds = [.. commands[4..].Select(shell.Start)];
        shell.Log.Until("round 2 of the shared run", line => seeds.Contains(line.Who) && line.Event == "round" && line.Int("round") >= 2);

        string name = shell.Run(ReadmeShell.Named("status --kit kits/otto")).GetProperty("leader").GetString()!;
        HostProcess leader = Assert.Single(seeds, seed => seed.Name == name);
        int mark = shell.Log.Count;
        leader.Kill();
        SaidLine resumed = shell.Log.Until("another leads", line => line.Who != leader && line.Event == "resumed", mark);
        GoesOnAfter(leader, resumed, resumed.Who.Await("round"));

        // Connections that arrive while seed nodes start, stand by or stop must not cause warnings.
        Assert.Empty(shell.Log.All(line => line.Event == "network" && Reasons.IsOrdinary(line.Sentence.Split(' ', ':')[1])));
    }

    /// <summary>
    /// Fast rounds are not all logged, so the killed seed node may have committed more rounds than it logged, but never fewer.
    /// </summary>
    private static void GoesOnAfter(HostProcess killed, SaidLine resumed, SaidLine next)
    {
        Assert.InRange(resumed.Int("round"), killed.LastRound(), int.MaxValue);
        Assert.Equal(resumed.Int("round") + 1, next.Int("round"));
    }
}
