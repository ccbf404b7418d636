using System.Buffers.Binary;
using System.Diagnostics;
using System.Net.WebSockets;

namespace FedActors.Network.Diagnosis;

/// <summary>Measures the round trip and the throughput over a probe's WebSocket.</summary>
/// <param name="budget">The time for the whole check. A slow link gets fewer and smaller samples.</param>
internal sealed class LinkMeter(WebSocket socket, DialTrace trace, TimeSpan answerMax, TimeSpan budget)
{
    // The first sample needs several full packets.
    private const int FirstBytes = 1 << 14, BytesMax = 1 << 23, RoundTrips = 5;

    private static readonly TimeSpan LongEnough = TimeSpan.FromSeconds(1);

    private readonly byte[] _buffer = new byte[1 << 16];
    private TimeSpan _roundTrip;

    public async Task MeasureAsync(ConnectionReport report)
    {
        trace.Enter(new(DialStage.RoundTrip, "the session opened, but a small message got no answer",
            "Ask the network's administrator whether a firewall or proxy cuts or holds back long-lived connections."), answerMax);
        List<TimeSpan> times = [];
        do
        {
            times.Add(await ExchangeAsync(sizeof(int), 1));
        }
        while (times.Count < RoundTrips && trace.InStage < LongEnough);
        _roundTrip = times.Order().ElementAt(times.Count / 2);
        report.RoundTripMilliseconds = Math.Round(_roundTrip.TotalMilliseconds, 1);
        trace.Pass(DialStage.RoundTrip, $"{report.RoundTripMilliseconds:0.0} ms");
        report.DownloadBytesPerSecond = await RateAsync("from", bytes => ExchangeAsync(sizeof(int), bytes));
        report.UploadBytesPerSecond = await RateAsync("to", bytes => ExchangeAsync(bytes, 1));
        trace.Pass(DialStage.Throughput,
            $"{report.DownloadBytesPerSecond * 8e-6:0.0} Mbit/s down, {report.UploadBytesPerSecond * 8e-6:0.0} Mbit/s up");
    }

    private async Task<double> RateAsync(string direction, Func<int, Task<TimeSpan>> transfer)
    {
        for (int bytes = FirstBytes; ; bytes *= 2)
        {
            trace.Enter(
                new(DialStage.Throughput, $"small messages pass, but {bytes >> 10} KiB {direction} the seed node did not arrive",
                bytes == FirstBytes ? DialFaults.MtuAdvice
                    : "Ask the network's administrator whether the line loses packets, or a firewall or proxy limits transfers."),
                answerMax + (2 * _roundTrip));
            TimeSpan time = await transfer(bytes);

            // The next sample would take twice as long, and the other direction needs time too.
            if (time - _roundTrip >= LongEnough || bytes == BytesMax || trace.Elapsed + (8 * time) > budget)
            {
                return Math.Round(bytes / Math.Max((time - _roundTrip).TotalSeconds, time.TotalSeconds / 2));
            }
        }
    }

    private async Task<TimeSpan> ExchangeAsync(int sent, int wanted)
    {
        long began = Stopwatch.GetTimestamp();
        BinaryPrimitives.WriteInt32LittleEndian(_buffer, wanted);
        for (; sent > 0; sent -= _buffer.Length)
        {
            await socket.SendAsync(
                _buffer.AsMemory(0, Math.Min(sent, _buffer.Length)), WebSocketMessageType.Binary, sent <= _buffer.Length,
                    trace.Token);
        }

        while (wanted > 0)
        {
            wanted -= (await socket.ReceiveAsync(_buffer.AsMemory(), trace.Token)).Count;
        }

        return Stopwatch.GetElapsedTime(began);
    }
}
