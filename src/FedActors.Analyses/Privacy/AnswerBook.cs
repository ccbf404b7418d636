namespace FedActors.Analyses.Privacy;

/// <summary>
/// The noisy answers that a site has given to one question. A repeated query gets the same answer, and new queries are answered
/// only until their shares have used up what the site paid for the question. Thread-safe.
/// </summary>
/// <param name="save">Makes an answer durable, or throws.</param>
internal sealed class AnswerBook(IEnumerable<NoisyAnswer> earlier, Action<NoisyAnswer> save)
{
    // A query is stored twice if saving failed the first time. That first answer was never sent.
    private readonly Dictionary<string, NoisyAnswer> _answers =
        earlier.GroupBy(answer => answer.Query).ToDictionary(same => same.Key, same => same.Last());

    public static AnswerBook InMemory() => new([], _ => { });

    /// <summary>
    /// Ties the answers to the first certified sites that share their masks, and returns whether these are the same. Sums of one
    /// stored answer over different sites would expose it with only this site's share of the noise.
    /// </summary>
    public bool Bind(IEnumerable<ClientId> cohort)
    {
        long[] peers = [.. cohort.Select(site => (long)site.Value).Order()];
        return Answer("peers", shares: default, table: null, () => peers).SequenceEqual(peers);
    }

    /// <param name="table">The people whom a new answer is about; null if it is about nobody.</param>
    public long[] Answer(string query, Shares shares, PrivateTable? table, Func<long[]> draw)
    {
        lock (_answers)
        {
            if (!_answers.TryGetValue(query, out NoisyAnswer? answer))
            {
                var planned = new NoisyAnswer(query, shares.Training, [])
                {
                    TestShare = shares.Test == shares.Training ? null : shares.Test,
                    Unit = table?.Counts.Unit, Table = table?.Version,
                };
                RequirePaid([.. _answers.Values, planned]);
                answer = planned with { Values = draw() };
                save(answer);
                _answers[answer.Query] = answer;
            }

            return [.. answer.Values];
        }
    }

    private static void RequirePaid(NoisyAnswer[] answers)
    {
        if (AddShares(answers) > StudyNoise.SharesMax)
        {
            throw new QueryRefusedException("the queries exceed the question's epsilon. A method's shares must add "
                + "up to at most 1; to pay for new answers, start the run with another random seed");
        }

        // A person who trains in one version of the table may be tested in the next.
        if (answers.GroupBy(answer => answer.Table).Sum(AddShares) > StudyNoise.SharesMax)
        {
            throw new QueryRefusedException("the site's table or release has changed since the run's first answers, so a person "
                + "could pay for both training and testing. To pay for new answers, start the run with another random seed");
        }
    }

    private static double AddShares(IEnumerable<NoisyAnswer> answers) =>
        Math.Max(answers.Sum(each => each.Share), answers.Sum(each => each.TestShare ?? each.Share));
}

/// <param name="Share">The part of the budget that the answer costs the people who train.</param>
internal sealed record NoisyAnswer(string Query, double Share, long[] Values)
{
    /// <summary>The part that it costs the people who are held out for testing; null if that is the same.</summary>
    public double? TestShare { get; init; }

    /// <summary>Null in the answers of earlier releases.</summary>
    public ProtectedUnit? Unit { get; init; }

    /// <summary>See <see cref="PrivateTable.Version"/>; null in the answers of earlier releases.</summary>
    public string? Table { get; init; }
}

/// <summary>What a query costs. Nobody both trains and tests, so each of the two groups has the whole budget.</summary>
internal readonly record struct Shares(double Training, double Test)
{
    public static Shares Of(IEnumerable<NoisyLayout> parts) => parts.Aggregate(default(Shares), (sum, part) => new Shares(
        sum.Training + (part.People == AskedPeople.Test ? 0 : part.Share),
        sum.Test + (part.People == AskedPeople.Training ? 0 : part.Share)));
}
