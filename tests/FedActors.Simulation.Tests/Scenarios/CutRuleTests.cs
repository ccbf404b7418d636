using FedActors.Core.Pacing;
using FedActors.Core.Queries;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>The rule that shortens work, alone and in both engines, on drawn sites. Every pace is one second.</summary>
public sealed class CutRuleTests
{
    private const int Trials = 500, Tasks = 60, Steps = 50;

    private readonly Random _random = new(99);

    [Fact]
    public void Two_unlike_tasks_separate_the_delay_from_the_speed()
    {
        for (int trial = 0; trial < Trials; trial++)
        {
            (double delay, double compute, double work) = (Draw(0.01, 100), Draw(0.01, 100), Draw(0.01, 0.6));
            TimedTask full = new(1, delay + compute), cut = new(work, delay + (work * compute));
            Assert.Equal(delay, CutRule.FindDelay(full, cut), 1e-9);
            Assert.Equal(delay, CutRule.FindDelay(cut, full), 1e-9);
        }
    }

    [Theory]
    [InlineData(0.9, 5, 1, 5)]
    [InlineData(0.1, 5, 1, 2)]
    public void Like_tasks_and_a_site_that_has_sped_up_show_no_delay(double work, double seconds, double more, double later) =>
        Assert.Equal(0, CutRule.FindDelay(new(work, seconds), new(more, later)));

    [Fact]
    public void A_site_that_loses_half_of_its_work_gains_a_fifth_of_its_time()
    {
        for (int trial = 0; trial < Trials; trial++)
        {
            (double delay, double pace) = (Draw(0.01, 100), Draw(0.1, 10));
            double allowed = CutRule.ChooseComputeSeconds(delay, pace);
            Assert.InRange((delay + allowed) / (delay + (2 * allowed)), 0.5, 0.8 + 1e-9);
            Assert.Equal(CutRule.CanKeepPace(delay, pace), delay + allowed <= pace + 1e-9);
        }
    }

    [Fact]
    public void A_study_gives_the_work_back_to_a_delayed_site_and_does_not_cut_it_again()
    {
        for (int trial = 0; trial < Trials; trial++)
        {
            double delay = Draw(1.1, 100), compute = delay * Draw(0.001, 0.1);
            int[] strides = Study(new SiteStride(), 1, _ => delay, compute);
            Assert.Contains(strides, stride => stride > 1);
            Assert.All(strides[15..], stride => Assert.Equal(1, stride));
        }
    }

    [Fact]
    public void A_study_keeps_a_cut_that_saves_time()
    {
        for (int trial = 0; trial < Trials; trial++)
        {
            double delay = Draw(0.01, 10), compute = Math.Max(1, delay) * Draw(2, 100);
            double quickest = Math.Max(1, Math.Max(delay / CutRule.DelayShareMax, delay + (compute / Attendee.StrideMax)));
            int[] strides = Study(new SiteStride(), 1, _ => delay, compute);
            Assert.All(strides[15..], stride => Assert.InRange(delay + (compute / stride), delay, 1.1 * quickest));
        }
    }

    [Theory]
    [InlineData(5, 0.1, 1)]
    [InlineData(0.1, 100, Attendee.StrideMax)]
    public void A_new_leader_finds_out_whether_the_deepest_cut_has_helped(double delay, double compute, int stride) =>
        Assert.Equal(stride, Study(new SiteStride(), Attendee.StrideMax, _ => delay, compute)[^1]);

    [Fact]
    public void A_study_cuts_the_work_once_a_delay_has_ended()
    {
        int[] strides = Study(new SiteStride(), 1, sum => sum < Tasks / 2 ? 30 : 0, compute: 3);
        Assert.Equal((1, 4), (strides[(Tasks / 2) - 1], strides[^1]));
    }

    [Fact]
    public void Training_gives_the_work_back_to_a_delayed_site_and_does_not_cut_it_again()
    {
        for (int trial = 0; trial < Trials; trial++)
        {
            double delay = Draw(1.1, 100);
            Assert.All(Train(delay, compute: delay * Draw(0.001, 0.1))[5..], work => Assert.Equal(1, work));
        }
    }

    [Fact]
    public void Training_keeps_a_slow_site_within_the_pace()
    {
        for (int trial = 0; trial < Trials; trial++)
        {
            (double delay, double compute) = (Draw(0.01, 0.4), Draw(2, 20));
            Assert.All(Train(delay, compute), work => Assert.InRange(delay + (work * compute), 0.5, 1.05));
        }
    }

    private int[] Study(SiteStride site, int stride, Func<int, double> delayAt, double compute)
    {
        int[] strides = new int[Tasks];
        for (int sum = 0; sum < Tasks; sum++)
        {
            site.Learn(stride, Jitter(delayAt(sum) + (compute / stride)), pace: 1);
            strides[sum] = stride = site.Choose();
        }

        return strides;
    }

    /// <summary>Returns the work of each task of a site that trains until its time limit, but for at least one step.</summary>
    private double[] Train(double delay, double compute)
    {
        var site = new SiteEstimate();
        double[] works = new double[Tasks];
        double limit = 1;
        for (int task = 0; task < Tasks; task++)
        {
            int done = (int)Math.Clamp((limit - delay) / compute * Steps, 1, Steps);
            works[task] = (double)done / Steps;
            double seconds = Jitter(delay + (works[task] * compute));
            site.Learn(seconds, works[task], isMinimal: done == 1 && seconds > limit);
            limit = PacingPolicy.TrainingEnd(PacingPolicy.SiteSpeed.Of(site, transfers: 0, upload: 0, canShorten: true), pace: 1);
        }

        return works;
    }

    private double Jitter(double seconds) => seconds * Draw(0.99, 1.01);

    private double Draw(double least, double most) => least * Math.Pow(most / least, _random.NextDouble());
}
