using FedActors.Core.Execution;

namespace FedActors.Core.Tests.Execution;

public sealed class HandoffTests
{
    [Fact]
    public void Work_runs_on_the_offered_thread_when_the_outermost_offer_ends()
    {
        var work = new Work();
        using (Handoff.OfferThread())
        {
            using (Handoff.OfferThread())
            {
                Handoff.Queue(work);
            }

            Assert.False(work.Thread.Task.IsCompleted);
        }

        Assert.True(work.Thread.Task.IsCompleted);
    }

    [Fact]
    public async Task Further_work_and_work_without_an_offer_go_to_the_pool()
    {
        Work second = new(), nested = new(), later = new(), first = new(() => Handoff.Queue(nested));
        var sender = new Thread(() =>
        {
            using (Handoff.OfferThread())
            {
                Handoff.Queue(first);
                Handoff.Queue(second);
            }

            Handoff.Queue(later);
        });
        sender.Start();

        Assert.Same(sender, await first.Thread.Task);
        Assert.All(await Task.WhenAll(second.Thread.Task, nested.Thread.Task, later.Thread.Task), thread => Assert.True(thread.IsThreadPoolThread));
    }

    private sealed class Work(Action? body = null) : IThreadPoolWorkItem
    {
        public TaskCompletionSource<Thread> Thread { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Execute()
        {
            body?.Invoke();
            Thread.SetResult(System.Threading.Thread.CurrentThread);
        }
    }
}
