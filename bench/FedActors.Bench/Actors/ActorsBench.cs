using System.Diagnostics;
using System.Threading.Channels;
using Akka.Actor;
using FedActors.Actors;
using FedActors.Bench.Harness;
using FedActors.Core.Execution;

namespace FedActors.Bench.Actors;

/// <summary>Measures the message rate between pairs of hosted actors, compared with the same exchange without actors.</summary>
internal static class ActorsBench
{
    private const int Pairs = 8, Window = 100;
    private const string Unit = "messages/s";

    /// <summary>Measures each implementation in alternation and reports its best message rate.</summary>
    public static void Throughput(BenchReport report)
    {
        long messages = report.IsQuick ? 2_000_000 : 10_000_000;
        double ours = 0, plain = 0, channels = 0;
        for (int attempt = 0; attempt < (report.IsQuick ? 3 : 6); attempt++)
        {
            ours = Math.Max(ours, ActorPingPong(messages, isHosted: true));
            plain = Math.Max(plain, ActorPingPong(messages, isHosted: false));
            channels = Math.Max(channels, ChannelPingPong(messages));
        }

        report.Ours($"ping-pong, {Pairs} pairs, window {Window}, {Environment.ProcessorCount} cores", ours, Unit);
        report.Limit("ping-pong with plain Akka.NET actors", plain, Unit, "unbounded mailbox");
        report.Peer("ping-pong with unbounded channels", channels, Unit);
    }

    /// <summary>
    /// Each pair keeps a window of messages in flight until both sides have received their quota. Each receive counts once.
    /// </summary>
    private static double ActorPingPong(long messages, bool isHosted)
    {
        using var work = new WorkPool(1);
        using var done = new CountdownEvent(2 * Pairs);
        long each = messages / (2 * Pairs);
        var players = new List<Player>();
        for (int pair = 0; pair < Pairs; pair++)
        {
            Player left = Start(), right = Start();
            (left.Partner, right.Partner) = (right, left);
            players.AddRange([left, right]);
        }

        long begun = Stopwatch.GetTimestamp();
        foreach (Player player in players.Where((_, i) => i % 2 == 0))
        {
            for (int i = 0; i < Window; i++)
            {
                player.Tell(new Ball(i));
            }
        }

        done.Wait();
        double seconds = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        players.ForEach(player => ActorSystems.OfProcess.Stop(player.Inbox.Actor));
        return messages / seconds;

        Player Start()
        {
            var seat = new ActorLimits(work, 1 << 20, cause => throw cause);
            var player = new Player { Left = each, Done = done, IsHosted = isHosted };
            player.Inbox = ActorSystems.Start<Ball>("player", Props.Create(() => new PlayerActor(seat, player)), seat);
            return player;
        }
    }

    /// <summary>Runs the ping-pong with an unbounded channel and a loop on each side.</summary>
    private static double ChannelPingPong(long messages)
    {
        var loops = new List<Task>();
        long each = messages / (2 * Pairs);
        long begun = Stopwatch.GetTimestamp();
        for (int pair = 0; pair < Pairs; pair++)
        {
            var options = new UnboundedChannelOptions { SingleReader = true, SingleWriter = true };
            Channel<Ball> left = Channel.CreateUnbounded<Ball>(options), right = Channel.CreateUnbounded<Ball>(options);
            for (int i = 0; i < Window; i++)
            {
                left.Writer.TryWrite(new Ball(i));
            }

            loops.Add(Task.Run(() => Pass(left.Reader, right.Writer, each)));
            loops.Add(Task.Run(() => Pass(right.Reader, left.Writer, each)));
        }

        Task.WaitAll([.. loops]);
        return messages / Stopwatch.GetElapsedTime(begun).TotalSeconds;

        static async Task Pass(ChannelReader<Ball> from, ChannelWriter<Ball> to, long count)
        {
            while (count > 0 && await from.WaitToReadAsync())
            {
                while (count > 0 && from.TryRead(out Ball? ball))
                {
                    to.TryWrite(ball);
                    count--;
                }
            }
        }
    }

    private sealed record Ball(int Number);

    private sealed class Player
    {
        public ActorInbox<Ball> Inbox { get; set; } = null!;

        public Player Partner { get; set; } = null!;

        public long Left { get; set; }

        public required CountdownEvent Done { get; init; }

        public required bool IsHosted { get; init; }

        public void Tell(Ball ball)
        {
            if (IsHosted)
            {
                Inbox.Tell(ball);
            }
            else
            {
                Inbox.Actor.Tell(ball, ActorRefs.NoSender);
            }
        }
    }

    private sealed class PlayerActor(ActorLimits seat, Player player) : ExecutorActor<Ball>(seat)
    {
        protected override void Take(Ball input)
        {
            if (--player.Left == 0)
            {
                player.Done.Signal();
            }

            if (player.Left >= 0)
            {
                player.Partner.Tell(input);
            }
        }
    }
}
