namespace FedActors.Hosting.Tests.Library;

public sealed class PersonCodeJobTests : LibraryTest
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Codes_of_present_and_late_sites_enter_the_model_only_as_declared_categories(bool isDeclared)
    {
        Site CreateSite(string name, int number)
        {
            var site = Site.From(name, Patient.Draw(number).Select(
                (row, at) => new Visit($"P77{number}0{at / 10:00}", row.Age, row.Outcome)).ToList());
            return isDeclared ? site.With("data.csv.categorical", new List<string> { nameof(Visit.Tag) }) : site;
        }

        Site[] sites = [.. Patient.Hospitals.Select(CreateSite), CreateSite("west", 3).Joins(round: 2)];
        (await SimulateAsync(Mortality, sites)).Model.Save(PathOf("model.safetensors"));

        string file = await File.ReadAllTextAsync(PathOf("model.safetensors"), Cancellation);
        Assert.Equal(isDeclared, file.Contains("P770001", StringComparison.Ordinal));
        Assert.Equal(isDeclared, file.Contains("P773001", StringComparison.Ordinal));
    }

    public sealed record Visit(string Tag, int Age, string Outcome);
}
