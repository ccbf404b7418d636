using Akka.Actor;
using Akka.Hosting;
using FedActors.Actors;
using FedActors.Cluster.Membership;
using FedActors.Cluster.Messages;
using FedActors.Node.Actors;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace FedActors.Hosting.Tests;

/// <summary>Fails if the rounds of a real seed node and real nodes, connected over TLS, bypass Akka's mailboxes.</summary>
public sealed class RealActorTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Rounds_stop_and_inputs_wait_in_the_mailbox_while_either_actor_is_suspended()
    {
        await using var federation = new Federation(Federation.Trial + "run.uploads-min = 2\n");
        IHost seed = await federation.SeedAsync(member => member.AddAkka(_ => { }));
        IHost anna = await federation.NodeAsync("anna", 0, member => member.AddAkka(_ => { }));
        await federation.NodeAsync("ben", 1, _ => { });
        ActorRefWithCell leader = await ParentAsync<AggregatorProxy>(seed), site = await ParentAsync<ClientSupervisor>(anna);
        async Task<int> CommittedAsync() => (await leader.Ask<RunState>(new GetRunState(), Patience, Cancellation)).Committed;
        await UntilAsync(async () => await CommittedAsync() > 0);

        await ChildAsync<SchedulerActor>(leader, "_scheduler");
        await ChildAsync<RunActor>(await ChildAsync<SiteActor>(site, "_site"), "_queue");
        ActorRefWithCell[] actors =
            [await ChildAsync<AggregatorActor>(leader, "trial"), await ChildAsync<ClientActor>(site, "trial")];
        foreach (ActorRefWithCell actor in actors)
        {
            // Heartbeats, repeated tasks and timers pile up. A private queue would leave at most one signal in the mailbox.
            await UntilAsync(() => TrySuspendAsync(actor, messagesMin: 3));
            int before = await CommittedAsync();
            await Task.Delay(300, Cancellation);

            // The suspended site's last update may still complete one round.
            Assert.InRange(await CommittedAsync(), before, before + 1);
            actor.Resume();
            await UntilAsync(async () => await CommittedAsync() > before + 2);
        }
    }

    /// <summary>
    /// Suspends the actor until its mailbox has filled. How many inputs come depends on the step of the round at which it stops,
    /// so it is resumed if too few do.
    /// </summary>
    private static async Task<bool> TrySuspendAsync(ActorRefWithCell actor, int messagesMin)
    {
        bool IsFilled() => actor.Underlying.NumberOfMessages >= messagesMin;
        actor.Suspend();
        Task waited = Task.Delay(TimeSpan.FromSeconds(15), Cancellation);
        await UntilAsync(() => Task.FromResult(IsFilled() || waited.IsCompleted));
        if (IsFilled())
        {
            return true;
        }

        actor.Resume();
        await Task.Delay(TimeSpan.FromSeconds(1), Cancellation);
        return false;
    }

    private static async Task<ActorRefWithCell> ParentAsync<T>(IHost host) => (ActorRefWithCell)await host.Services
        .GetRequiredService<IRequiredActor<T>>().GetAsync(Cancellation).WaitAsync(Patience, Cancellation);

    private static async Task<ActorRefWithCell> ChildAsync<TActor>(ActorRefWithCell parent, string name)
    {
        await UntilAsync(() => Task.FromResult(parent.GetSingleChild(name) is ActorRefWithCell));
        var child = (ActorRefWithCell)parent.GetSingleChild(name);
        Assert.Equal(typeof(TActor), child.Underlying.Props.Type);
        return child;
    }

    private static async Task UntilAsync(Func<Task<bool>> holds)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (!await holds())
        {
            await Task.Delay(20, patience.Token);
        }
    }
}
