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
        return Answer("peers", shares: default, () => peers).SequenceEqual(peers);
    }

    public long[] Answer(string query, Shares shares, Func<long[]> draw)
    {
        lock (_answers)
        {
            if (!_answers.TryGetValue(query, out NoisyAnswer? answer))
            {
                if (_answers.Values.Sum(each => each.Share) + shares.Training > StudyNoise.SharesMax
                    || _answers.Values.Sum(each => each.TestShare ?? each.Share) + shares.Test > StudyNoise.SharesMax)
                {
                    throw new QueryRefusedException("the queries exceed the question's epsilon. A method's shares must add "
                        + "up to at most 1; to pay for new answers, start the run with another random seed");
                }

                answer = new(query, shares.Training, draw()) { TestShare = shares.Test == shares.Training ? null : shares.Test };
                save(answer);
                _answers[answer.Query] = answer;
            }

            return [.. answer.Values];
        }
    }
}

/// <param name="Share">The part of the budget that the answer costs the people who train.</param>
internal sealed record NoisyAnswer(string Query, double Share, long[] Values)
{
    /// <summary>The part that it costs the people who are held out for testing; null if that is the same.</summary>
    public double? TestShare { get; init; }
}

/// <summary>What a query costs. Nobody both trains and tests, so each of the two groups has the whole budget.</summary>
internal readonly record struct Shares(double Training, double Test)
{
    public static Shares Of(IEnumerable<NoisyLayout> parts) => parts.Aggregate(default(Shares), (sum, part) => new Shares(
        sum.Training + (part.People == AskedPeople.Test ? 0 : part.Share),
        sum.Test + (part.People == AskedPeople.Training ? 0 : part.Share)));
}
