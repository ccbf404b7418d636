using System.Diagnostics;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Core.Protocol;

namespace FedActors.Bench.Cluster;

/// <summary>Many nodes in this process, each with its own identity, connections and session.</summary>
internal sealed class LoadFleet : IAsyncDisposable
{
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(5);

    private readonly WorkPool _work = new(2, 1 << 16);
    private readonly LoadPlan _plan;
    private Exception? _failure;

    /// <summary>Creates the nodes without connecting them.</summary>
    public LoadFleet(LoadPlan plan, NoOpGround? ground = null)
    {
        _plan = plan;
        Ground = ground ?? new NoOpGround(LoadPlan.Examples, plan.Training);
        var nodes = new LoadNode[plan.Kits.Count];
        Parallel.For(0, nodes.Length, i => nodes[i] = new LoadNode(this, _work, plan.Kits[i], plan, Ground));
        Nodes = nodes;
    }

    public IReadOnlyList<LoadNode> Nodes { get; }

    /// <summary>Whether the nodes that have an exit currently send through it.</summary>
    public bool UsesExit { get; set; } = true;

    public NoOpGround Ground { get; }

    public RoundLog Rounds { get; } = new();

    public Action<LoadNode, long>? OnConnected { get; set; }

    public Action<long, long>? OnAnswered { get; set; }

    public Action<LoadNode, ClientEffect.TaskEnded, long>? OnCounted { get; set; }

    /// <summary>Starts the nodes, limiting concurrent connection attempts, and waits until each node has a session.</summary>
    public void Connect(TimeSpan patience, int from = 0, int? count = null)
    {
        long began = Stopwatch.GetTimestamp();
        int end = from + (count ?? Nodes.Count - from), started = from;
        while (true)
        {
            int connected = 0;
            for (int i = from; i < started; i++)
            {
                connected += Nodes[i].IsConnected ? 1 : 0;
            }

            for (; started < end && started - from - connected < _plan.DialsMax; started++)
            {
                Nodes[started].Start();
            }

            if (connected == end - from)
            {
                return;
            }

            if (Stopwatch.GetElapsedTime(began) > patience || _failure is not null)
            {
                throw new TimeoutException($"{connected} of {end - from} nodes are connected after {patience.TotalSeconds} s. {Trouble()}");
            }

            Thread.Sleep(2);
        }
    }

    public string Trouble() => $"{_failure} {Rounds.LastOther} {Nodes.Select(node => node.Trouble).FirstOrDefault(trouble => trouble is not null)}";

    public void AwaitPast(int round, TimeSpan patience)
    {
        if (!Rounds.AwaitPast(round, patience))
        {
            throw new TimeoutException($"Round {round + 1} was not reached within {patience.TotalSeconds} s; the latest round "
                + $"is {Rounds.Latest}. {Trouble()}");
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Parallel.ForEachAsync(Nodes, new ParallelOptions { MaxDegreeOfParallelism = 256 }, async (node, _) => await node.DisposeAsync());
        _work.Dispose();
    }

    /// <summary>Records the permanent failure of a node's actor.</summary>
    internal void NoteFailure(Exception cause) => _failure = cause;

    internal void NoteConnected(LoadNode node, long at) => OnConnected?.Invoke(node, at);

    internal void NoteEnded(LoadNode node, ClientEffect.TaskEnded ended)
    {
        Rounds.Note(ended);
        if (ended.Answer == UpdateAnswer.Counted)
        {
            OnCounted?.Invoke(node, ended, Stopwatch.GetTimestamp());
        }
    }
}
