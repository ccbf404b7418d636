using Akka.TestKit.Xunit2;
using FedActors.Core.Selection;

namespace FedActors.Actors.Tests;

/// <summary>Tests the mailbox guarantees that an executor relies on, both in the actor tree and as a stand-alone actor.</summary>
public sealed class MailboxTests() : TestKit("akka { loglevel = OFF, stdout-loglevel = OFF, test.single-expect-default = 60s }")
{
    private readonly WorkPool _work = new(1);

    [Fact]
    public void Inputs_timers_and_finished_work_arrive_one_at_a_time()
    {
        ActorInbox<string> inbox = StandAlone(mailboxMax: 10, (input, host) =>
        {
            TestActor.Tell(input);
            if (input == "begin")
            {
                int turn = Environment.CurrentManagedThreadId;
                host.StartTimer(1, TimeSpan.Zero, "replaced");
                host.StartTimer(1, TimeSpan.FromMilliseconds(20), "timer");
                host.StartTimer(2, TimeSpan.Zero, "cancelled");
                host.CancelTimer(2);
                host.RunWork(() => Environment.CurrentManagedThreadId, thread => thread.Result == turn ? "in the turn" : "elsewhere");
                host.RunWork<int>(() => throw new IOException("no disk"), outcome => outcome.Error!.Message);
            }
        });

        inbox.Tell("begin");

        ExpectMsgAllOf(["begin", "elsewhere", "no disk", "timer"]);
        ExpectNoMsg(TimeSpan.FromMilliseconds(50));
    }

    [Fact]
    public void The_sender_is_told_of_a_full_mailbox_and_of_an_ended_actor()
    {
        using var gate = new ManualResetEventSlim();
        ActorInbox<string> inbox = StandAlone(mailboxMax: 2, (input, host) =>
        {
            TestActor.Tell(input);
            gate.Wait();
            host.Stop();
        });
        Watch(inbox.Actor);
        inbox.Tell("first");
        ExpectMsg("first");

        Assert.Equal([TellResult.Accepted, TellResult.Accepted, TellResult.Full], new[] { "a", "b", "c" }.Select(inbox.Tell));
        gate.Set();
        ExpectTerminated(inbox.Actor);
        Assert.Equal(TellResult.Dead, inbox.Tell("too late"));
    }

    [Fact]
    public async Task No_input_is_lost_doubled_or_reordered_while_actor_systems_come_and_go()
    {
        var tree = new ActorTree();
        List<string> sent = [], taken = [];
        RunInbox<string> mailbox = ScriptedActor.Start(tree, (input, _) => taken.Add(input));

        Task restarts = Task.Run(async () =>
        {
            for (int i = 0; i < 5; i++)
            {
                var system = ActorSystem.Create("short-lived", Sys.Settings.Config);
                tree.HostIn(system);
                await Task.Delay(20);
                await system.Terminate();
            }
        });
        while (!restarts.IsCompleted)
        {
            sent.Add($"{sent.Count}");
            mailbox.Tell(sent[^1]);
            await (sent.Count % 100 == 0 ? Task.Delay(1) : Task.CompletedTask);
        }

        await restarts;
        Assert.True(await mailbox.StopAsync(TimeSpan.FromMinutes(1)));
        Assert.Equal(sent, taken);
    }

    [Fact]
    public void A_failure_under_a_stopping_parent_is_left_to_the_next_supervisor()
    {
        using var gate = new ManualResetEventSlim();
        RunInbox<string> inbox = ScriptedActor.Start(new ActorTree().HostIn(Sys), (input, _) =>
        {
            TestActor.Tell(input);
            if (input == "fails" && gate.Wait(TimeSpan.FromMinutes(1)))
            {
                throw new IOException();
            }
        });
        inbox.Tell("fails");
        inbox.Tell("waits");
        ExpectMsg("fails");

        ((IInternalActorRef)LastSender).Parent.Stop();
        ExpectNoMsg(TimeSpan.FromMilliseconds(50));
        gate.Set();

        ExpectMsg("restarted");
        ExpectMsg("waits");
        inbox.Send(new Finish());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Every_input_timer_and_result_arrives_once_whenever_the_actor_is_replaced(int seed)
    {
        const int Count = 500;
        var random = new Random(seed);
        RunInbox<string> inbox = ScriptedActor.Start(new ActorTree().HostIn(Sys), (input, host) =>
        {
            TestActor.Tell(input);
            if (int.TryParse(input, out int number))
            {
                host.StartTimer(number, TimeSpan.FromMilliseconds(number % 7), $"timer {number}");
                host.StartTimer(-1, TimeSpan.Zero, "cancelled");
                host.CancelTimer(-1);
                host.RunWork(() => $"result {number}", outcome => outcome.Result);
            }
        }, _work);

        for (int number = 0; number < Count; number++)
        {
            inbox.Tell($"{number}");
            switch (random.Next(20))
            {
                case 0: inbox.Send(new HandOver()); break;
                case 1: Sys.ActorSelection("/user/client/script").Tell(PoisonPill.Instance); break;
                case 2: inbox.Ask(new CatchUp()); break;
            }
        }

        IEnumerable<string> expected = Enumerable.Range(0, Count).SelectMany(i => new[] { $"{i}", $"timer {i}", $"result {i}" });
        Assert.Equal(expected.Order(), ReceiveN(3 * Count).Cast<string>().Order());
        ExpectNoMsg(TimeSpan.FromMilliseconds(50));
        inbox.Send(new Finish());
    }

    [Fact]
    public void A_stand_alone_aggregator_that_fails_ends_and_reports_why()
    {
        var options = new RunOptions { RunId = "broken", Seed = 1, RoundsMax = 1, CohortSize = 1 };
        var strategy = new Core.Strategies.FedAvg();
        var ports = new AggregatorPorts
        {
            Lead = () => throw new IOException("permission denied"),
            Journal = null!, Models = null!, UpdateStore = null!, Links = null!, InitialModel = null!, Strategy = strategy, Clock = () => default,
        };
        var machine = new RunMachine(options, strategy, new UniformSampler(), default);

        IActorRef aggregator = Watch(Sys.ActorOf(AggregatorActor.Props(machine, options, ports, Limits(10))));

        Assert.Equal("permission denied", ExpectMsg<IOException>().Message);
        ExpectTerminated(aggregator);
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        _work.Dispose();
    }

    private ActorLimits Limits(int mailboxMax) => new(_work, mailboxMax, cause => TestActor.Tell(cause));

    private ActorInbox<string> StandAlone(int mailboxMax, Action<string, IExecutorHost<string>> take)
    {
        ActorLimits limits = Limits(mailboxMax);
        return new ActorInbox<string>(Sys.ActorOf(Props.Create(() => new ScriptedActor(limits, take))), limits);
    }
}
