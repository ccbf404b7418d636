namespace FedActors.Jobs;

/// <summary>Calls a user's selection, and checks its answer.</summary>
internal sealed class UserSelection(ISiteSelection selection, Action<Exception>? failed)
{
    private readonly string _name = InstalledCode.NameOwn(selection);

    public OwnSelection Describe(Func<ClientId, string>? nameOf)
    {
        var own = new OwnSelection(_name) { Choose = Choose };
        return own with { NameOf = nameOf ?? own.NameOf };
    }

    private int[] Choose(int[] candidates, CohortDraw draw, Func<ClientId, string> nameOf)
    {
        Candidate[] present = [.. candidates.Select(site => new Candidate(
            nameOf(new ClientId(site)), draw.ExamplesOf(new ClientId(site)), draw.Known.Of(site).Counted,
            draw.Known.Of(site).Loss))];
        Dictionary<string, int> numbers = present.Zip(candidates).ToDictionary(each => each.First.Name, each => each.Second);
        string[] chosen = Ask(present, draw);
        if (chosen.FirstOrDefault(name => !numbers.ContainsKey(name)) is { } absent)
        {
            throw new StrategyFailedException(
                _name, $"Select returned {absent}, which is not among the sites that it was given.");
        }

        return [.. chosen.Distinct().Select(name => numbers[name])];
    }

    private string[] Ask(Candidate[] present, CohortDraw draw)
    {
        try
        {
            var random = new Random(draw.Stream().NextInt(int.MaxValue));
            return [.. selection.Select(present, draw.Round.Value, random).Select(site => site.Name)];
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            failed?.Invoke(error);
            throw new StrategyFailedException(_name, $"Select failed: {UserCodeError.Describe(error)}");
        }
    }
}
