using FedActors.Configuration.Reading;
using FedActors.Hocon;
using FedActors.Hocon.Values;

namespace FedActors.Federation.Tests.Configuration;

/// <summary>Tests loading a configuration. A process of a real federation requires an explicit data source.</summary>
public sealed class ConfigurationLoaderTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void A_file_that_names_no_data_is_refused_with_an_example()
    {
        File.WriteAllText(_file, "name = trial, node.seeds = [\"https://seed:7443\"]");
        string message = Assert.Throws<HoconException>(() => ConfigurationLoader.LoadWithData(_file, [], "source = csv")).Message;
        Assert.Contains("data: found nothing", message, StringComparison.Ordinal);
        Assert.Contains("data { source = csv }", message, StringComparison.Ordinal);
    }

    [Fact]
    public void One_setting_of_the_data_is_enough_in_the_file_or_beside_it()
    {
        File.WriteAllText(_file, "data.centres = 3");
        Assert.Equal(3, ConfigurationLoader.LoadWithData(_file, [], "").Int("data.centres", 0));
        File.WriteAllText(_file, "name = trial");
        Assert.Equal(2, ConfigurationLoader.LoadWithData(_file, ["data.centres=2"], "").Int("data.centres", 0));
    }
}
