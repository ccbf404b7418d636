using FedActors.Core.Execution;

namespace FedActors.Core.Tests.Execution;

public sealed class FairQueueTests
{
    private static readonly TimeSpan Gap = TimeSpan.FromMilliseconds(20), Quick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Fact]
    public void With_two_slots_a_quick_run_does_not_wait_for_a_slow_one()
    {
        Run slow = new("slow", Minute, tasks: 5), quick = new("quick", Quick, tasks: 20) { DueAt = TimeSpan.FromSeconds(1) };
        Play(slots: 2, slow, quick);
        Assert.Equal(TimeSpan.FromSeconds(1) + (20 * Quick) + (19 * Gap), quick.EndedAt);
    }

    [Fact]
    public void With_one_slot_a_quick_run_waits_for_one_slow_task_and_not_for_one_in_each_round()
    {
        Run slow = new("slow", Minute, tasks: 5), quick = new("quick", Quick, tasks: 20) { DueAt = TimeSpan.FromSeconds(1) };
        Play(slots: 1, slow, quick);
        Assert.Equal(Minute + (20 * Quick) + (19 * Gap), quick.EndedAt);
    }

    [Fact]
    public void A_run_that_comes_late_has_no_credit_for_the_time_before()
    {
        Run old = new("old", Minute, tasks: 104), late = new("late", Minute, tasks: 50) { DueAt = 100 * Minute };
        Play(slots: 1, old, late);
        Assert.InRange(old.EndedAt, 104 * Minute, 110 * Minute);
    }

    [Fact]
    public void Runs_that_always_have_work_get_equal_time_whatever_their_tasks_take()
    {
        for (int seed = 0; seed < 50; seed++)
        {
            var random = new Random(seed);
            Run[] runs = [.. Enumerable.Range(0, random.Next(2, 6)).Select(_ => random.Next(1, 61))
                .Select((seconds, number) => new Run($"{number}", TimeSpan.FromSeconds(seconds), tasks: 3600 / seconds))];
            Play(slots: 1, runs);

            // Every run needs an hour, so with fair shares all of them end in the last few turns.
            Assert.InRange(runs.Max(run => run.EndedAt) - runs.Min(run => run.EndedAt), TimeSpan.Zero, 4 * runs.Length * Minute);
        }
    }

    [Fact]
    public void The_successor_of_a_cancelled_task_shares_its_slot_only_if_no_other_run_waits()
    {
        var queue = new FairQueue<string>(slots: 1);
        string? Start(string run, string task)
        {
            queue.Add(run, task, TimeSpan.Zero);
            return queue.TryStart(TimeSpan.Zero, out string? started) ? started : null;
        }

        string?[] tasks = [Start("a", "a1"), Start("a", "a2"), Start("b", "b1"), Start("a", "a3")];
        Assert.Equal(new[] { "a1", "a2", null, null }, tasks);
        Assert.True(queue.Remove("b1"));
        Assert.True(queue.TryStart(TimeSpan.Zero, out string? next) && next == "a3");
    }

    /// <summary>
    /// Simulates the runs to completion in virtual time, and checks that no more runs train at once than there are slots.
    /// </summary>
    private static void Play(int slots, params Run[] runs)
    {
        var queue = new FairQueue<Run>(slots);
        for (TimeSpan? next = TimeSpan.Zero; next is { } now; next = runs.Select(run => run.DueAt).Append(queue.ReservedUntil).Min())
        {
            foreach (Run run in runs.Where(run => run.DueAt == now))
            {
                if (run.IsTraining)
                {
                    queue.Finish(run.Name, run.Task, now);
                    (run.IsTraining, run.EndedAt, run.DueAt) = (false, now, --run.Left > 0 ? now + Gap : null);
                }
                else
                {
                    queue.Add(run.Name, run, now);
                    run.DueAt = null;
                }
            }

            while (queue.TryStart(now, out Run? started))
            {
                (started.IsTraining, started.DueAt) = (true, now + started.Task);
            }

            Assert.InRange(runs.Count(run => run.IsTraining), 0, slots);
        }

        Assert.All(runs, run => Assert.Equal(0, run.Left));
    }

    private sealed class Run(string name, TimeSpan task, int tasks)
    {
        public string Name => name;

        public TimeSpan Task => task;

        public int Left { get; set; } = tasks;

        public bool IsTraining { get; set; }

        /// <summary>The time at which the run's next task arrives or its current task ends.</summary>
        public TimeSpan? DueAt { get; set; } = TimeSpan.Zero;

        public TimeSpan EndedAt { get; set; }
    }
}
