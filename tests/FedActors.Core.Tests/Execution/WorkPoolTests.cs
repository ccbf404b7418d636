using FedActors.Core.Execution;

namespace FedActors.Core.Tests.Execution;

public sealed class WorkPoolTests
{
    [Fact]
    public void Pool_runs_at_most_its_threads_at_once_and_rejects_beyond_its_queue()
    {
        using var pool = new WorkPool(2, waitingMax: 3);
        using var gate = new ManualResetEventSlim();
        using var begun = new CountdownEvent(2);
        using var ended = new CountdownEvent(6);
        var items = Enumerable.Range(0, 6).Select(_ => new Item(gate, begun, ended)).ToList();
        items[..2].ForEach(pool.Queue);
        begun.Wait(TestContext.Current.CancellationToken);
        items[2..].ForEach(pool.Queue);
        Assert.True(items[5].Discarded);
        Assert.DoesNotContain(items[..5], item => item.Discarded);
        gate.Set();
        ended.Wait(TestContext.Current.CancellationToken);
        Assert.Equal(5, items.Count(item => item.Executed));
    }

    [Fact]
    public void Pool_may_drop_the_oldest_and_discards_what_waits_when_disposed()
    {
        var pool = new WorkPool(1, waitingMax: 1, WorkOverflow.DropOldest);
        using var gate = new ManualResetEventSlim();
        using var begun = new CountdownEvent(1);
        using var ended = new CountdownEvent(4);
        var items = Enumerable.Range(0, 4).Select(_ => new Item(gate, begun, ended)).ToList();
        pool.Queue(items[0]);
        begun.Wait(TestContext.Current.CancellationToken);
        pool.Queue(items[1]);
        pool.Queue(items[2]);
        Assert.True(items[1].Discarded);
        pool.Dispose();
        pool.Queue(items[3]);
        gate.Set();
        ended.Wait(TestContext.Current.CancellationToken);
        Assert.Equal([false, true, true, true], items.Select(item => item.Discarded));
    }

    [Fact]
    public void Pool_that_gets_no_thread_rejects_what_nobody_would_do_and_does_the_next()
    {
        Thread[] given = new Thread[1];
        int refusals = 1;
        using var pool = new WorkPool(2, 8, WorkOverflow.Reject, thread =>
        {
            if (refusals-- > 0)
                throw new OutOfMemoryException("no thread");
            thread.Start();
            given[0] ??= thread;
        });
        using var gate = new ManualResetEventSlim();
        using var begun = new CountdownEvent(1);
        using var ended = new CountdownEvent(3);
        var items = Enumerable.Range(0, 3).Select(_ => new Item(gate, begun, ended)).ToList();
        pool.Queue(items[0]);
        Assert.True(items[0].Discarded);
        pool.Queue(items[1]);
        begun.Wait(TestContext.Current.CancellationToken);

        // A second thread cannot be started, so the existing thread runs this item too.
        refusals = 1;
        pool.Queue(items[2]);
        gate.Set();
        ended.Wait(TestContext.Current.CancellationToken);
        Assert.Equal([false, true, true], items.Select(item => item.Executed));
        Assert.Equal("work-1", given[0].Name);
    }

    private sealed class Item(ManualResetEventSlim gate, CountdownEvent begun, CountdownEvent ended) : IWorkItem
    {
        public bool Executed { get; private set; }

        public bool Discarded { get; private set; }

        public void Execute()
        {
            if (!begun.IsSet)
                begun.Signal();
            gate.Wait();
            Executed = true;
            ended.Signal();
        }

        public void Discard()
        {
            Discarded = true;
            ended.Signal();
        }
    }
}
