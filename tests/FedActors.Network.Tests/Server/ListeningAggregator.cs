using System.Threading.Channels;
using FedActors.Core.Execution;
using FedActors.Core.Rounds;

namespace FedActors.Network.Tests.Server;

/// <summary>A fake aggregator that records the messages that it receives.</summary>
internal sealed class ListeningAggregator : IInbox<RunInput>
{
    private readonly Channel<RunInput> _heard = Channel.CreateUnbounded<RunInput>();

    public TellResult Answer { get; set; } = TellResult.Accepted;

    public Action<RunInput>? OnTell { get; set; }

    public TellResult Tell(RunInput message)
    {
        OnTell?.Invoke(message);
        TellResult answer = Answer;
        if (answer == TellResult.Accepted)
        {
            _heard.Writer.TryWrite(message);
        }

        return answer;
    }

    public async Task<RunInput> Next()
    {
        using var patience = new CancellationTokenSource(SeedFixture.Patience);
        return await _heard.Reader.ReadAsync(patience.Token);
    }

    public async Task<TInput> Next<TInput>()
        where TInput : RunInput
    {
        while (true)
        {
            if (await Next() is TInput wanted)
            {
                return wanted;
            }
        }
    }

    public bool HasHeard(Predicate<RunInput> what)
    {
        while (_heard.Reader.TryRead(out RunInput? input))
        {
            if (what(input))
            {
                return true;
            }
        }

        return false;
    }
}
