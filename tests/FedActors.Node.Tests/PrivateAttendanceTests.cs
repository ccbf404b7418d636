using FedActors.Analyses.Primitive;
using FedActors.Analyses.Privacy;
using FedActors.Analyses.StudyResults;
using FedActors.Core.Queries;
using Shared.Privacy;

namespace FedActors.Node.Tests;

public sealed class PrivateAttendanceTests
{
    private static readonly Attendee[] All = PrivateFleet.List(0, 1, 2, 3, 4);
    private static readonly double[][] Fresh = PrivateTrial.Patients(2000, seed: 1000);

    [Theory]
    [InlineData("softmax")]
    [InlineData("trees")]
    public void No_attendance_makes_a_site_pay_more_than_stated_or_answer_a_query_twice(string kind)
    {
        PrivateFleet fleet = Divide(kind, PrivateTrial.Patients(500, seed: 1));
        foreach (Random random in Enumerable.Range(1, 4).Select(seed => new Random(seed)))
        {
            (Attendee[] cohort, int known) = (All[..2], 2);

            // Newcomers mostly arrive during a review, when the others have the least left.
            StudyResult result = fleet.Run(query =>
            {
                bool isScoring = query is { IsScoring: true };
                known += random.Next(isScoring ? 2 : 80) == 0 ? 1 : 0;
                return cohort = !isScoring && random.Next(10) > 0 ? cohort : DrawCohort(random, known);
            });

            Assert.Null(result.Partial);
            Assert.All(fleet.Drawn, answers =>
            {
                Assert.InRange(answers.Sum(answer => answer.Share), 0, StudyNoise.SharesMax);
                Assert.InRange(answers.Sum(answer => answer.TestShare ?? answer.Share), 0, StudyNoise.SharesMax);
            });
            Assert.All(fleet.Drawn, answers => Assert.InRange(answers.Count, 0, fleet.Sums));
        }
    }

    [Theory]
    [InlineData("mlp")]
    [InlineData("trees")]
    public void A_model_keeps_the_class_shares_of_a_site_that_has_left(string kind)
    {
        double[][] rows = PrivateTrial.Patients(4000, seed: 1);
        PrivateFleet fleet = Divide(kind, [.. rows.OrderBy(row => row[0])]);

        StudyResult result = fleet.Run(_ => fleet.Sums < 12 ? All : All[..4]);

        // The share of events is 0.35 at all sites, and 0.19 at those that remain.
        Assert.Equal(rows.Average(row => row[0]), PrivateModelTests.Predict(result, Fresh).Average(), 0.05);
        Assert.Equal([true, true, true, true, false], result.Attendance!.Sites.Select(site => site.Scored));
        Assert.Equal(1, fleet.Drawn[0].Sum(answer => answer.Share), 1e-9);
    }

    [Fact]
    public void A_second_shift_trains_and_scores_with_its_own_budget()
    {
        (PrivateFleet fleet, bool isNight) = (Divide("softmax", PrivateTrial.Patients(5000, seed: 1)), false);

        StudyResult result = fleet.Run(query => (isNight |= query is { IsScoring: true }) ? All[3..] : All[..3]);

        Assert.All(fleet.Drawn, answers => Assert.InRange(answers.Sum(answer => answer.Share), 0.5, 1));
        Assert.Equal([false, false, false, true, true], result.Attendance!.Sites.Select(site => site.Scored));
        Assert.Equal(4000, result.Analyses[0].Statistics!["trainingRows"], 200.0);
        Assert.InRange(PrivateModelTests.LogLoss(PrivateModelTests.Predict(result, Fresh), Fresh), 0.47, 0.525);
        Assert.Contains("whatever the other sites do", result.Study.DescribePrivacy());
    }

    [Fact]
    public void A_straggler_computes_an_eighth_of_its_people_and_nobody_moves_a_sum_by_more_than_is_paid()
    {
        double[][][] people = [.. PrivateTrial.Patients(80, seed: 1).Select(row => new[] { row })];
        (var full, int computed) = (new NoisyLayout(new SumLayout(), Length: 1, Share: 1, Norm: 1, Steps: 64, 1, 1), 0);
        NoisyLayout[] steps = [.. Enumerable.Repeat(full, 9), .. Enumerable.Repeat(full.Weigh(0.5), 9)];
        long[] Answer(double[][][] own)
        {
            var rolling = new RollingSum(new(own));
            return [.. steps.Select((layout, round) => rolling.Sum(layout, round, stride: 8, chosen =>
            {
                computed += chosen.Count();
                return layout.Sum(chosen.Select(i => own[i]), (row, sum) => sum.Add(0, Math.Sin(round) * row[1]));
            })[0])];
        }

        long[] with = Answer(people);

        Assert.Equal(2 * (80 + 80), computed);
        Assert.All(with.Zip(Answer(people[1..]), steps),
            each => Assert.InRange(Math.Abs(each.First - each.Second), 0, full.Steps * Math.Sqrt(each.Third.Share)));
    }

    private static PrivateFleet Divide(string kind, double[][] rows) =>
        new(PrivateTrial.Model(kind, 3).Study, [.. rows.Chunk(rows.Length / All.Length)]);

    private static Attendee[] DrawCohort(Random random, int known) =>
    [
        .. All.Take(known).Where(_ => random.Next(3) > 0).DefaultIfEmpty(All[0])
            .Select(site => site with { Stride = 1 << random.Next(4) }),
    ];
}
