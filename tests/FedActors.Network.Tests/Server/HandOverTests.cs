using FedActors.Core.Execution;
using FedActors.Core.Protocol;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Server;

/// <summary>Tests the messages that nodes receive during a leadership handover.</summary>
public sealed class HandOverTests
{
    private static readonly Refusal Stopping = new(Reasons.ShuttingDown, "this seed is stopping.", Retryable: true);

    [Fact]
    public async Task Whoever_comes_while_nobody_leads_is_let_in_by_the_next_leader()
    {
        await using SeedFixture seed = await SeedFixture.Start(leads: false);
        seed.Sessions.UndecidedMax = SeedFixture.Patience;
        using TestSocket node = await seed.Dial();
        await node.Open(Guid.NewGuid());
        Task<WireMessage?> answer = node.Receive();
        seed.Sessions.StepDown(new Refusal(Reasons.NoLeader, "the leader gave the lease up.", Retryable: true));

        // A refusal would arrive well within 200 ms. On a slower machine this check passes vacuously.
        Assert.NotSame(answer, await Task.WhenAny(answer, Task.Delay(200, TestContext.Current.CancellationToken)));
        seed.Sessions.Lead(seed.Terms);
        Assert.IsType<WireMessage.Welcome>(await answer);
    }

    [Fact]
    public async Task Whoever_comes_while_nobody_leads_is_sent_to_the_next_leader()
    {
        await using SeedFixture seed = await SeedFixture.Start(leads: false);
        seed.Sessions.UndecidedMax = SeedFixture.Patience;
        using TestSocket node = await seed.Dial();
        await node.Open(Guid.NewGuid());
        seed.Sessions.StepDown(new Refusal(Reasons.NotLeader, "seed-2 leads.", Retryable: true, Leader: "https://seed-2"));
        Assert.Equal("https://seed-2", (await node.Refusal()).Leader);
    }

    [Fact]
    public async Task A_seed_that_parts_lets_nobody_in_and_tells_its_nodes_when_it_closes()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        using TestSocket node = await seed.Join();
        seed.Sessions.Part(Stopping);
        seed.Aggregator.Answer = TellResult.Dead;
        using TestSocket late = await seed.Dial("hospital-b");
        await late.Open(Guid.NewGuid());
        Assert.Equal(Reasons.ShuttingDown, (await late.Refusal()).Reason);

        // A message to a stopped aggregator must not disconnect this node before the others.
        await node.Send(new AggregatorMessage.Hello(100, null));
        seed.Ask();
        Assert.IsType<ClientMessage.TrainTask>(await node.Next());
        await seed.Server.StopAsync(cancellation: TestContext.Current.CancellationToken);
        Assert.Contains("another one will take over", (await node.Refusal()).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Whoever_speaks_to_an_aggregator_that_has_just_ended_hears_who_leads_next_and_nothing_else()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        using TestSocket node = await seed.Join();
        var spoken = new TaskCompletionSource();
        seed.Aggregator.Answer = TellResult.Dead;
        seed.Aggregator.OnTell = _ => spoken.TrySetResult();
        await node.Send(new AggregatorMessage.Hello(100, null));
        await spoken.Task.WaitAsync(SeedFixture.Patience, TestContext.Current.CancellationToken);

        // The second message is read only after the first has been handled.
        spoken = new TaskCompletionSource();
        await node.Send(new AggregatorMessage.Hello(100, null));
        await spoken.Task.WaitAsync(SeedFixture.Patience, TestContext.Current.CancellationToken);
        seed.Sessions.StepDown(new Refusal(Reasons.NotLeader, "seed-2 leads.", Retryable: true, Leader: "https://seed-2"));
        Assert.Equal("https://seed-2", (await node.Refusal()).Leader);
    }

    [Fact]
    public async Task A_stopping_seed_that_knows_who_leads_now_sends_its_nodes_there()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        using TestSocket node = await seed.Join();
        Assert.False(seed.Server.PartFromSeeds());
        await seed.Server.StopAsync("https://seed-2:7443", TestContext.Current.CancellationToken);
        Refusal told = await node.Refusal();
        Assert.Equal((Reasons.ShuttingDown, "https://seed-2:7443"), (told.Reason, told.Leader));
    }
}
