using System.Collections.Concurrent;
using System.Diagnostics;

namespace Shared.Networks;

/// <summary>One direction of a line: a tail-drop queue, a rate, a delay and random loss. Not every kernel has netem.</summary>
internal sealed class Bottleneck
{
    private const int PacketBytesMax = 1500;

    private readonly BlockingCollection<(TimeSpan Due, byte[] Packet)> _underWay = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Thread _delivering;
    private volatile bool _isCut;

    public Bottleneck(TunDevice from, TunDevice to, LineQuality line, int randomSeed)
    {
        new Thread(() => Accept(from, line, new Random(randomSeed))) { IsBackground = true }.Start();
        _delivering = new Thread(() => Deliver(to)) { IsBackground = true };
        _delivering.Start();
    }

    /// <summary>Whether all packets are lost, including the queued ones.</summary>
    public bool IsCut { get => _isCut; set => _isCut = value; }

    /// <summary>Waits until the devices are no longer used. The sending one must have been removed.</summary>
    public void Join() => _delivering.Join();

    private void Accept(TunDevice from, LineQuality line, Random random)
    {
        byte[] packet = new byte[PacketBytesMax];
        TimeSpan freeAt = default;
        for (int length; (length = from.Read(packet)) > 0;)
        {
            TimeSpan now = _clock.Elapsed;
            if (!IsCut && (freeAt - now).TotalSeconds <= line.QueueSeconds && random.NextDouble() >= line.Loss)
            {
                freeAt = (freeAt > now ? freeAt : now) + TimeSpan.FromMicroseconds(8 * length / line.Megabits);
                _underWay.Add((freeAt + TimeSpan.FromMilliseconds(line.RoundTripMilliseconds / 2), packet[..length]));
            }
        }

        _underWay.CompleteAdding();
    }

    private void Deliver(TunDevice to)
    {
        foreach ((TimeSpan due, byte[] packet) in _underWay.GetConsumingEnumerable())
        {
            if (due - _clock.Elapsed is { TotalMilliseconds: >= 1 } wait)
            {
                Thread.Sleep(wait);
            }

            if (!IsCut)
            {
                to.Write(packet);
            }
        }
    }
}

/// <summary>The properties of a line. Rate, loss and queue apply to each direction.</summary>
internal sealed record LineQuality(double Megabits, double RoundTripMilliseconds, double Loss = 0, double QueueSeconds = 0.2);
