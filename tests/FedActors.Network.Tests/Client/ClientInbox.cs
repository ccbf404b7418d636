using System.Threading.Channels;
using FedActors.Core.Clients;
using FedActors.Core.Execution;

namespace FedActors.Network.Tests.Client;

/// <summary>Replaces a client's actor and queues the messages that it receives.</summary>
internal sealed class ClientInbox : IInbox<ClientInput>
{
    private readonly Channel<ClientInput> _told = Channel.CreateUnbounded<ClientInput>();

    public TellResult Tell(ClientInput message)
    {
        _told.Writer.TryWrite(message);
        return TellResult.Accepted;
    }

    /// <summary>Returns the next message of the given type, skipping other messages.</summary>
    public async Task<T> NextAsync<T>()
        where T : ClientInput
    {
        using var patience = new CancellationTokenSource(LinkBench.Patience);
        var passed = new List<ClientInput>();
        while (true)
        {
            try
            {
                ClientInput next = await _told.Reader.ReadAsync(patience.Token);
                if (next is T wanted)
                {
                    return wanted;
                }

                passed.Add(next);
            }
            catch (OperationCanceledException)
            {
                throw new InvalidOperationException($"No {typeof(T).Name} came; there were: {string.Join("; ", passed)}.");
            }
        }
    }
}
