using Akka;
using Akka.Actor;

namespace FedActors.Cluster.Membership;

/// <summary>Runs Akka's coordinated shutdown for a member. Each phase has the time that its settings give it.</summary>
internal static class MemberShutdown
{
    /// <summary>The internal Akka.Cluster method that <see cref="StopCluster"/> calls.</summary>
    public static readonly AkkaBinding StopMethod = new("Akka.Cluster.Cluster, Akka.Cluster", "Shutdown");

    private static readonly TimeSpan TerminateMax = TimeSpan.FromSeconds(20), PhasesMax = TimeSpan.FromDays(1);

    /// <summary>Calls an action when the shutdown reaches a phase.</summary>
    public static void OnPhase(ActorSystem system, string phase, Action action) => Hold(system, phase, () =>
    {
        action();
        return Task.CompletedTask;
    });

    /// <summary>Runs the phases before the member leaves the cluster. The remaining ones wait for the given task.</summary>
    public static Task RunUntilLeavingAsync(ActorSystem system, Task mayLeave)
    {
        // The member leaves in the phase after this one.
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Hold(system, CoordinatedShutdown.PhaseClusterShardingShutdownRegion, () =>
        {
            reached.SetResult();
            return mayLeave;
        });
        return Task.WhenAny(reached.Task, RunPhasesAsync(system, CoordinatedShutdown.ClrExitReason.Instance));
    }

    /// <summary>Runs all phases, or waits for a shutdown that has begun.</summary>
    /// <returns>Whether the actor system has terminated.</returns>
    public static async Task<bool> RunAsync(ActorSystem system, CoordinatedShutdown.Reason reason)
    {
        await RunPhasesAsync(system, reason);

        // A phase that fails with recover = off skips the last phase, which would stop the actors.
        ((ExtendedActorSystem)system).Guardian.Stop();
        await system.WhenTerminated.WaitAsync(TerminateMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return system.WhenTerminated.IsCompleted;
    }

    /// <summary>Returns the time that the phases may take together.</summary>
    public static TimeSpan SumTimeouts(ActorSystem system)
    {
        TimeSpan sum = CoordinatedShutdown.Get(system).TotalTimeout;
        return sum < PhasesMax ? sum : PhasesMax;
    }

    /// <summary>Ends the membership without the other members' consent, so that no phase waits for them.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "Shutdown")]
    public static extern void StopCluster(Akka.Cluster.Cluster cluster);

    private static async Task RunPhasesAsync(ActorSystem system, CoordinatedShutdown.Reason reason)
    {
        // A phase's time-out does not cover a task that blocks its thread. Such a task must not keep the member out for ever.
        Task running = Task.Run(() => CoordinatedShutdown.Get(system).Run(reason));
        await running.WaitAsync(SumTimeouts(system)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static void Hold(ActorSystem system, string phase, Func<Task> task) =>
        CoordinatedShutdown.Get(system).AddTask(phase, "fedactors", async () =>
        {
            await task();
            return Done.Instance;
        });
}
