using FedActors.Actors.Tests.Runner;
using Microsoft.Testing.Platform.Builder;
using Microsoft.Testing.Platform.Capabilities.TestFramework;
using Microsoft.Testing.Platform.Services;

ITestApplicationBuilder builder = await TestApplication.CreateBuilderAsync(args);
builder.CommandLine.AddProvider(() => new TestFilters());
builder.RegisterTestFramework(_ => new TestFrameworkCapabilities(), (_, services) => new Xunit2Framework(services.GetCommandLineOptions()));
using ITestApplication application = await builder.BuildAsync();
return await application.RunAsync();
