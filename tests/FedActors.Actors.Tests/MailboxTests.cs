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
        var mailbox = new RunMailbox<string>(Limits(int.MaxValue)) { Registry = tree.Clients };
        List<string> sent = [], taken = [];
        mailbox.Take = taken.Add;
        tree.Clients.Add("run", mailbox, ActorProps.Of(() => new ScriptedActor(mailbox)));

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
    public void A_failure_without_an_actor_system_is_left_to_the_next_supervisor()
    {
        var tree = new ActorTree();
        var mailbox = new RunMailbox<string>(Limits(10)) { Registry = tree.Clients };
        mailbox.Take = input =>
        {
            TestActor.Tell(input);
            _ = input == "fails" ? throw new IOException() : 0;
        };
        tree.Clients.Add("run", mailbox, ActorProps.Of(() => new ScriptedActor(mailbox)));
        mailbox.Tell("fails");
        mailbox.Tell("waits");
        ExpectMsg("fails");
        ExpectNoMsg(TimeSpan.FromMilliseconds(50));

        tree.HostIn(Sys);

        ExpectMsg("waits");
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

    private sealed class ScriptedActor : ExecutorActor<string>
    {
        private readonly Action<string, IExecutorHost<string>>? _take;

        public ScriptedActor(ActorLimits limits, Action<string, IExecutorHost<string>> take)
            : base(limits) => _take = take;

        public ScriptedActor(RunMailbox<string> mailbox)
            : base(mailbox)
        {
        }

        protected override void Take(string input) => _take!(input, this);
    }
}
