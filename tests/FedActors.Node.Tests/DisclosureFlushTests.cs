using System.Collections.Concurrent;
using Contracts;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Core.Files;
using FedActors.Core.Protocol;
using FedActors.Core.Queries;
using FedActors.Network.Client;
using FedActors.Sites.Exit;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

/// <summary>
/// Holds each flush of the site's log until the test ends it. The test's thread stands for the client's actor. The link has no
/// session, so it answers an upload that reaches it with a failure of its own.
/// </summary>
public sealed class DisclosureFlushTests : IAsyncDisposable, IDisk, IInbox<ClientInput>
{
    private const string ReachedLink = "there is currently no leader";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TaskKey Key = new(new(1), 1, 0);

    private readonly TemporaryDirectory _state = new();
    private readonly PeerTransport _transport = new(null!);
    private readonly SemaphoreSlim _flushBegun = new(0), _flushMayEnd = new(0);
    private readonly BlockingCollection<ClientInput> _replies = [];
    private readonly SumRelease _sum = new(SumRelease.AnswerKind, "the answer to a query", needsMasks: false);
    private readonly SiteRun _part = new("first", null, NodeSettings.Defaults) { IsReady = true };
    private readonly SiteLog _log;
    private readonly NodeLink _link;
    private readonly ExitSession _session;
    private volatile bool _fails;

    public DisclosureFlushTests()
    {
        string[] seeds = ["https://localhost:1"];
        _log = SiteLog.Open(_state["."], disk: this);
        _link = new(new() { Seeds = seeds, Software = "", Lane = "first", GreetsEarly = true }, _transport, _ => { });
        var exit = new SiteExit(_transport, seeds, _log, NullLogger.Instance, TimeProvider.System);
        _session = new(_link, new SingleRunGate(_part), _part.Rules.Metrics, _sum, exit, TimeProvider.System) { Client = this };
    }

    public async ValueTask DisposeAsync()
    {
        await DrainAsync();
        Array.ForEach<IDisposable>(
            [_part, _log, _transport, _state, _flushBegun, _flushMayEnd, _replies], each => each.Dispose());
    }

    [Fact]
    public void An_update_leaves_only_after_its_entry_is_flushed_and_the_client_does_not_wait()
    {
        Upload(7);
        AwaitFlush();

        Assert.Equal(SumRelease.AnswerKind, Assert.Single(SiteLog.Read(_state["."])).Kind);
        Assert.Empty(_replies);
        _flushMayEnd.Release();
        Assert.StartsWith(ReachedLink, TakeFailure(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_message_leaves_only_after_its_entry_is_flushed_and_the_client_does_not_wait()
    {
        var hello = new AggregatorMessage.Hello(100, null, null);
        _session.Send(hello);
        AwaitFlush();

        // The link takes one greeting before it has a session.
        Assert.True(_link.CanSend(hello));
        await DrainAsync();
        Assert.False(_link.CanSend(hello));
    }

    [Fact]
    public void An_update_whose_entry_cannot_be_flushed_stays_at_the_site()
    {
        _fails = true;
        Upload(7);
        _flushMayEnd.Release();

        Assert.Equal("the site has withheld the update", TakeFailure());
    }

    [Fact]
    public async Task An_update_that_is_cancelled_during_the_flush_stays_at_the_site()
    {
        Upload(7);
        AwaitFlush();
        _session.Cancel(Key);
        await DrainAsync();

        Assert.Empty(_replies);
    }

    [Fact]
    public async Task An_entry_that_waits_for_the_disk_keeps_the_contents_of_its_own_answer()
    {
        Upload(1, "first");
        AwaitFlush();
        Upload(2, "second");
        _sum.Contents = ["third"];
        await DrainAsync();

        Assert.Equal(["first", "second"], SiteLog.Read(_state["."]).SelectMany(entry => entry.Contents ?? []));
    }

    void IDisk.Flush(Stream file)
    {
        _flushBegun.Release();
        if (!_flushMayEnd.Wait(Patience) || _fails)
        {
            throw new IOException("the flush has failed");
        }
    }

    void IDisk.FlushDirectory(string directory)
    {
    }

    Stream IDisk.Create(string path, UnixFileMode? mode) => throw new NotSupportedException();

    Stream IDisk.Continue(string path) => throw new NotSupportedException();

    void IDisk.Rename(string source, string target) => throw new NotSupportedException();

    TellResult IInbox<ClientInput>.Tell(ClientInput message)
    {
        _replies.Add(message);
        return TellResult.Accepted;
    }

    private void Upload(long value, params string[] contents)
    {
        _sum.Contents = contents;
        _session.Upload(Key, QueryWork.UpdateOf([value]), this);
    }

    private void AwaitFlush() => Assert.True(_flushBegun.Wait(Patience));

    private ValueTask DrainAsync()
    {
        _flushMayEnd.Release(10);
        return _session.DisposeAsync();
    }

    private string TakeFailure()
    {
        Assert.True(_replies.TryTake(out ClientInput? reply, Patience));
        return Assert.IsType<ClientInput.UploadFailed>(reply).Reason;
    }
}
