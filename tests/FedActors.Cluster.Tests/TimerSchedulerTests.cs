using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;

namespace FedActors.Cluster.Tests;

public sealed class TimerSchedulerTests : IDisposable
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(5), Patience = TimeSpan.FromMinutes(2);

    private readonly ActorSystem _system = ActorSystem.Create("timers", ConfigurationFactory.ParseString(
        """akka { loglevel = OFF, stdout-loglevel = OFF, scheduler.implementation = "FedActors.Actors.TimerScheduler, FedActors.Actors" }"""));

    private readonly Inbox _inbox;

    public TimerSchedulerTests() => _inbox = Inbox.Create(_system);

    public void Dispose()
    {
        _inbox.Dispose();
        _system.Dispose();
    }

    [Fact]
    public void A_delay_of_a_year_is_accepted_and_does_not_end_early()
    {
        _system.Scheduler.ScheduleTellOnce(TimeSpan.FromDays(365), _inbox.Receiver, "next year", ActorRefs.NoSender);
        _system.Scheduler.ScheduleTellOnce(Soon, _inbox.Receiver, "soon", ActorRefs.NoSender);
        Assert.Equal(["soon"], Hear(1));
    }

    [Fact]
    public void What_is_due_comes_again_and_again_until_it_is_cancelled()
    {
        using var again = new Cancelable(_system.Scheduler);
        int count = 0;
        var receiver = new DirectReceiver(message =>
        {
            // Cancel during a delivery, so that no other delivery can be in progress.
            if (++count == 3)
            {
                again.Cancel();
            }

            _inbox.Receiver.Tell(message);
        });
        _system.Scheduler.ScheduleTellRepeatedly(Soon, Soon, receiver, "again", ActorRefs.NoSender, again);
        Assert.Equal(["again", "again", "again"], Hear(3));

        // Only the last number is known to have been cancelled before it was due.
        int number = 0;
        long began;
        do
        {
            using var never = new Cancelable(_system.Scheduler);
            began = Stopwatch.GetTimestamp();
            _system.Scheduler.ScheduleTellOnce(4 * Soon, _inbox.Receiver, ++number, ActorRefs.NoSender, never);
            never.Cancel();
        }
        while (Stopwatch.GetElapsedTime(began) > Soon);

        _system.Scheduler.ScheduleTellOnce(20 * Soon, _inbox.Receiver, "last", ActorRefs.NoSender);
        Assert.DoesNotContain(HearUntil("last"), message => message is "again" || message.Equals(number));
    }

    [Fact]
    public void An_action_that_fails_comes_again_and_nothing_comes_after_the_end()
    {
        int count = 0;
        _system.Scheduler.Advanced.ScheduleRepeatedly(Soon, Soon, () =>
        {
            _inbox.Receiver.Tell(++count);
            throw new IOException("no disk");
        });
        Assert.Equal([1, 2], Hear(2));

        ((IDisposable)_system.Scheduler).Dispose();

        Assert.Throws<SchedulerException>(() => _system.Scheduler.ScheduleTellOnce(Soon, _inbox.Receiver, "late", ActorRefs.NoSender));
    }

    private object[] Hear(int count) => [.. Enumerable.Range(0, count).Select(_ => _inbox.Receive(Patience))];

    private List<object> HearUntil(string last)
    {
        List<object> heard = [_inbox.Receive(Patience)];
        while (heard[^1] is not string text || text != last)
        {
            heard.Add(_inbox.Receive(Patience));
        }

        return heard;
    }

    /// <summary>Handles a message on the sender's thread.</summary>
    private sealed class DirectReceiver(Action<object> hear) : ICanTell
    {
        public void Tell(object message, IActorRef sender) => hear(message);
    }
}
